#include "lock/config/node_parameters.h"

#include <algorithm>
#include <string>

#include "lock/config/text/tls_name.h"

namespace redlock::options {

ParseError tls_mismatch(const NodeUrl& url, const TlsOptions& tls, const SettingNames& setting) {
  const auto differs = [](const std::string& name, const std::string& option) {
    return "the parameter '" + name + "' must match " + option + ", which applies to all nodes";
  };
  for (const auto& [name, value] : url.parameters) {
    if (name == kCheckCertificate && value == "none" && tls.verify)
      return "one of the node's parameters (such as ssl_cert_reqs=none or skip_verify) disables certificate "
             "verification, but this is allowed only if " +
             no_verify_text(setting) + ". It is safer to remove the parameter and specify the CA with " +
             setting("tls.ca_file");
    if (name == kCheckCertificate && value != "none" && !tls.verify)
      return "one of the node's parameters (such as ssl_cert_reqs) requires certificate verification, but " +
             no_verify_text(setting);
    if (name == kServerName && lower(tls_name({}, value)) != lower(tls_name(tls, url.host)))
      return differs(name, setting("tls.server_name"));
    if (name == kCaFile && value != tls.ca_file) return differs(name, setting("tls.ca_file"));
    if (name == kCertificateFile && value != tls.certificate_file)
      return differs(name, setting("tls.certificate_file"));
    if (name == kKeyFile && value != tls.key_file) return differs(name, setting("tls.key_file"));
  }
  return std::nullopt;
}

std::chrono::milliseconds connect_timeout_of(const NodeUrl& url) {
  for (const auto& [name, value] : url.parameters)
    if (name == kConnectTimeout && !url.is_database())
      return std::chrono::milliseconds(parse_number(value, kMaxConnectMilliseconds).value_or(0));
  return {};
}

bool wants_replica_proof(const NodeUrl& url) {
  return std::ranges::none_of(url.parameters, [](const auto& one) { return one.first == kReplicaProof; });
}

}  // namespace redlock::options
