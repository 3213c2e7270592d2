// src/databases/url has checked the parameters of the URL, and has translated their names to those of libpq.
#include "databases/postgresql/parameters.h"

#include <libpq-fe.h>
#include <uv.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <string_view>

#include "databases/sql/driver/driver.h"

namespace redlock::postgresql {
namespace {

constexpr std::string_view kSearchPath = "search_path";

// Returns what libpq takes from the environment or a service file if the parameter is not given.
std::string default_of(std::string_view parameter) {
  const std::unique_ptr<PQconninfoOption, decltype(&PQconninfoFree)> defaults(PQconndefaults(),
                                                                              &PQconninfoFree);
  for (const auto* option = defaults.get(); option != nullptr && option->keyword != nullptr; ++option)
    if (std::string_view(option->keyword) == parameter && option->val != nullptr) return option->val;
  return {};
}

bool file_exists(const std::string& path) {
  std::error_code error;
  return std::filesystem::exists(path, error);
}

// Whether the file exists that libpq uses without sslrootcert.
bool has_personal_ca() {
  std::array<char, 4096> home{};
  std::size_t size = home.size();
  return uv_os_homedir(home.data(), &size) == 0 &&
         file_exists(std::string(home.data()) + "/.postgresql/root.crt");
}

// Returns the value of sslrootcert for the system's CAs. Before version 16, libpq needs a file.
std::string system_cas() {
  if (PQlibVersion() >= 160000) return "system";
  if (const char* file = std::getenv("SSL_CERT_FILE"); file != nullptr && *file != '\0') return file;
  for (const char* file :
       {"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem"})
    if (file_exists(file)) return file;
  return "/etc/ssl/cert.pem";
}

std::string effective_value(const std::vector<std::pair<std::string, std::string>>& parameters,
                            std::string_view wanted) {
  for (const auto& [name, value] : parameters)
    if (name == wanted && !value.empty()) return value;
  return default_of(wanted);
}

// Uses the system's CAs if they were requested, or if verify-full has no others. Anybody can get a
// certificate from these CAs, so the host name is always checked.
void use_system_cas(std::vector<std::pair<std::string, std::string>>& parameters) {
  const std::string ca = effective_value(parameters, "sslrootcert");
  const std::string mode = effective_value(parameters, "sslmode");
  const bool lacks_ca = ca.empty() && mode == "verify-full" && !has_personal_ca();
  if (!lacks_ca && (ca != "system" || mode == "disable")) return;
  std::erase_if(parameters,
                [](const auto& one) { return one.first == "sslrootcert" || one.first == "sslmode"; });
  parameters.emplace_back("sslmode", "verify-full");
  parameters.emplace_back("sslrootcert", system_cas());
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
    if (parameter.first != kSearchPath) made.others.push_back(parameter);
  if (made.host.empty()) made.host = default_of("host");  // if empty, the local server's socket
  made.is_directory = made.host.empty() || made.host.front() == '/' || made.host.front() == '@';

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
  // With `require`, libpq silently skips the check of the certificate if the CA file is missing. And a user
  // who sets tls.server_name expects the name to be checked, which only `verify-full` does.
  for (auto& [name, value] : made.others) {
    if (name == "sslmode" && value == "require" && has("sslrootcert")) value = "verify-ca";
    const bool insists = name == "sslmode" && (value == "require" || value == "verify-ca");
    if (insists && !tls.server_name.empty() && tls.verify) value = "verify-full";
  }
  use_system_cas(made.others);
  // libpq also looks this name up in .pgpass, so it stays as written unless it is checked.
  const bool is_checked =
      !tls.server_name.empty() || effective_value(made.others, "sslmode") == "verify-full";
  made.certified_name = is_checked && !made.is_directory ? sql::tls_name(tls, made.host) : made.host;
  otherwise("sslcert", tls.certificate_file);
  otherwise("sslkey", tls.key_file);

  // With these settings, a server that vanishes without closing the connection is noticed after about ten
  // seconds.
  otherwise("keepalives_idle", "5");
  otherwise("keepalives_interval", "2");
  otherwise("keepalives_count", "3");
  made.limits_retransmissions = !made.is_directory && !has("tcp_user_timeout");
  return made;
}

}  // namespace redlock::postgresql
