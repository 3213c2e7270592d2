// src/lock/config has checked the parameters of the URL, and has translated their names to those of the client `mariadb`.
#include "databases/mariadb/parameters.h"

namespace redlock::mariadb {

Parameters parameters_of(const NodeUrl& url, const TlsOptions& tls) {
  Parameters parameters;
  const bool is_local = url.host.empty() || url.host.starts_with('/');
  (is_local ? parameters.socket : parameters.host) = url.host;
  parameters.tls = tls;
  parameters.with_tls = parameters.needs_tls = url.tls;
  for (const auto& [name, value] : url.parameters) {
    if (name == "ssl-mode") parameters.with_tls = true;
    if (name == "ssl-ca") parameters.tls.ca_file = value;
    if (name == "ssl-cert") parameters.tls.certificate_file = value;
    if (name == "ssl-key") parameters.tls.key_file = value;
  }
  // If the client would also accept a connection without TLS, checking the certificate gains nothing.
  if (!parameters.needs_tls) parameters.tls.verify = false;
  return parameters;
}

}  // namespace redlock::mariadb
