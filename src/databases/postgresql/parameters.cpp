// src/transport/options has checked the parameters of the URL, and has translated their names to those of libpq.
#include "postgresql/parameters.h"

#include <libpq-fe.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <string_view>

#include "sql/driver/driver.h"

namespace redlock::postgresql {
namespace {

constexpr std::string_view kSearchPath = "search_path";

// Without a host, libpq's default applies: PGHOST, or else the local server's socket.
std::string default_host() {
  const std::unique_ptr<PQconninfoOption, decltype(&PQconninfoFree)> defaults(PQconndefaults(),
                                                                              &PQconninfoFree);
  for (const auto* option = defaults.get(); option != nullptr && option->keyword != nullptr; ++option)
    if (std::string_view(option->keyword) == "host" && option->val != nullptr) return option->val;
  return {};
}

}  // namespace

std::string search_path_of(const NodeUrl& url) {
  for (const auto& [name, value] : url.parameters)
    if (name == kSearchPath) return value;
  return {};
}

Parameters parameters_of(const NodeUrl& url, const TlsOptions& tls) {
  Parameters made;
  made.host = url.host;
  const auto has = [&](std::string_view name) {
    return std::any_of(made.others.begin(), made.others.end(),
                       [&](const auto& one) { return one.first == name; });
  };
  const auto otherwise = [&](const char* name, const std::string& value) {
    if (!value.empty() && !has(name)) made.others.emplace_back(name, value);
  };
  for (const auto& parameter : url.parameters)
    if (parameter.first != kSearchPath && parameter.first != sql::kOnlyLooks)
      made.others.push_back(parameter);
  if (made.host.empty()) made.host = default_host();
  made.is_directory = made.host.empty() || made.host.front() == '/' || made.host.front() == '@';
  made.certified_name = made.is_directory || tls.server_name.empty() ? made.host : tls.server_name;

  made.others.emplace_back("port", std::to_string(url.port));
  otherwise("dbname", url.database_name);
  otherwise("user", url.user);
  if (url.has_password) made.others.emplace_back("password", url.password);
  made.others.emplace_back("client_encoding", "UTF8");
  otherwise("fallback_application_name", "redlock");
  // The look-up of a Kerberos ticket would block the loop.
  if (std::getenv("PGGSSENCMODE") == nullptr) otherwise("gssencmode", "disable");

  // Without any setting for TLS, libpq uses it if the server does, and checks no certificate.
  if (url.tls || !tls.ca_file.empty()) otherwise("sslmode", tls.verify ? "verify-full" : "require");
  otherwise("sslrootcert", tls.ca_file);
  // With `require`, libpq silently skips the check of the certificate if the authority's file is missing. And a user
  // who sets tls.server_name expects the name to be checked, which only `verify-full` does.
  for (auto& [name, value] : made.others) {
    if (name == "sslmode" && value == "require" && has("sslrootcert")) value = "verify-ca";
    const bool insists = name == "sslmode" && (value == "require" || value == "verify-ca");
    if (insists && !tls.server_name.empty() && tls.verify) value = "verify-full";
  }
  otherwise("sslcert", tls.certificate_file);
  otherwise("sslkey", tls.key_file);

  // With these settings, a server that vanishes without closing the connection is noticed after about ten seconds.
  otherwise("keepalives_idle", "5");
  otherwise("keepalives_interval", "2");
  otherwise("keepalives_count", "3");
  otherwise("tcp_user_timeout", "10000");
  return made;
}

}  // namespace redlock::postgresql
