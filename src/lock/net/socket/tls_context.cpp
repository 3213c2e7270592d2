// A file counts as changed if its inode, size or time differ. This also detects a symbolic link that now
// points to another file, which is how orchestrators replace files.
//
// If the certificate is replaced before its key, an attempt to connect in between fails. The next attempt
// reads both new files.
#include "lock/net/socket/tls_context.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <uv.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "lock/config/password_file.h"
#include "lock/config/text/setting_name.h"
#include "lock/os/files.h"
#include "lock/redis/codec.h"

namespace redlock::net {
namespace {

// Returns OpenSSL's message for the first error, in parentheses. Empties the error queue.
std::string openssl_says() {
  const auto code = ERR_get_error();
  ERR_clear_error();
  const char* reason = code != 0 ? ERR_reason_error_string(code) : nullptr;
  return reason == nullptr ? std::string() : std::string(" (") + redis::clean_text(reason) + ")";
}

// All zero if the file cannot be found.
uv_stat_t status_of(const std::string& path) {
  uv_fs_t request{};
  const bool found = !path.empty() && uv_fs_stat(nullptr, &request, path.c_str(), nullptr) == 0;
  const uv_stat_t status = found ? request.statbuf : uv_stat_t{};
  uv_fs_req_cleanup(&request);
  return status;
}

// In UTF-8, which getenv() would not give on Windows.
std::optional<std::string> variable(const char* name) {
  std::string value(4096, '\0');
  std::size_t size = value.size();
  const int status = uv_os_getenv(name, value.data(), &size);
  if (status == UV_ENOENT) return std::nullopt;
  value.resize(status == 0 ? size : 0);
  return value;
}

// A CA that OpenSSL cannot read is skipped.
void add_cas(SSL_CTX* context, const std::vector<std::string>& cas) {
  for (const std::string& der : cas) {
    const auto* bytes = reinterpret_cast<const unsigned char*>(der.data());
    X509* const ca = d2i_X509(nullptr, &bytes, static_cast<long>(der.size()));
    if (ca != nullptr) X509_STORE_add_cert(SSL_CTX_get_cert_store(context), ca);
    X509_free(ca);
  }
  ERR_clear_error();
}

// OpenSSL's environment variables come first. Its built-in paths are those of the system that built it, and
// may not exist here. On Windows, they are never used, because any user might be able to create them.
bool load_system_cas(SSL_CTX* context) {
  const auto file = variable(X509_get_default_cert_file_env());
  const auto folder = variable(X509_get_default_cert_dir_env());
  const std::vector<std::string> bundles = os::ca_bundles();
  if (bundles.empty() && (file || folder))
    return SSL_CTX_load_verify_locations(context, file ? file->c_str() : nullptr,
                                         folder ? folder->c_str() : nullptr) == 1;
  if (bundles.empty()) {
    const std::vector<std::string> stored = os::stored_cas();
    add_cas(context, stored);
    return !stored.empty();
  }
  if (SSL_CTX_set_default_verify_paths(context) != 1) return false;

  // SSL_CERT_DIR replaces only the built-in folder, so the bundle is then needed all the more.
  const auto exists = [](const std::string& path) { return status_of(path).st_mode != 0; };
  const bool has_cas =
      file || exists(X509_get_default_cert_file()) || (!folder && exists(X509_get_default_cert_dir()));
  const auto bundle = std::ranges::find_if(bundles, exists);
  return has_cas || bundle == bundles.end() ||
         SSL_CTX_load_verify_locations(context, bundle->c_str(), nullptr) == 1;
}

// A copy of OpenSSL inside the application overrides ours. With another major version, which the top four
// bits hold, objects would pass between two incompatible libraries.
bool has_compatible_openssl() {
  return OpenSSL_version_num() >> 28 == static_cast<unsigned long>(OPENSSL_VERSION_NUMBER) >> 28;
}

}  // namespace

void TlsContext::Free::operator()(SSL_CTX* context) const {
  SSL_CTX_free(context);
}

std::vector<long long> TlsContext::signature() const {
  std::vector<long long> signature;
  for (const auto* path : {&options_.ca_file, &options_.certificate_file, &options_.key_file}) {
    const uv_stat_t file = status_of(*path);
    signature.insert(
        signature.end(),
        {static_cast<long long>(file.st_dev), static_cast<long long>(file.st_ino),
         static_cast<long long>(file.st_size), static_cast<long long>(file.st_mtim.tv_sec),
         static_cast<long long>(file.st_mtim.tv_nsec), static_cast<long long>(file.st_ctim.tv_sec),
         static_cast<long long>(file.st_ctim.tv_nsec)});
  }
  return signature;
}

expected<TlsContext::Context, std::string> TlsContext::make() const {
  if (!has_compatible_openssl())
    return unexpected<std::string>(std::string("this program uses ") + OpenSSL_version(OPENSSL_VERSION) +
                                   ", but redlock was built against " OPENSSL_VERSION_TEXT
                                   "; rebuild redlock against the program's version of OpenSSL");
  // The files may have been replaced since the options were checked.
  for (const auto* path : {&options_.ca_file, &options_.certificate_file, &options_.key_file})
    if (auto error = path->empty() ? std::nullopt : options::file_error(*path))
      return unexpected<std::string>(*error);
  ERR_clear_error();
  const auto failed = [](const std::string& what) { return unexpected<std::string>(what + openssl_says()); };
  Context context(SSL_CTX_new(TLS_client_method()));
  SSL_CTX* const raw = context.get();
  if (raw == nullptr || SSL_CTX_set_min_proto_version(raw, TLS1_2_VERSION) != 1)
    return failed("cannot initialize OpenSSL");
  SSL_CTX_set_options(raw, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION);
  SSL_CTX_set_session_cache_mode(raw, SSL_SESS_CACHE_OFF);
  // Without this callback, OpenSSL would ask for a passphrase on the terminal.
  SSL_CTX_set_default_passwd_cb(raw, [](char*, int, int, void*) { return 0; });

  const auto& ca = options_.ca_file;
  if (options_.verify && ca.empty() && !load_system_cas(raw))
    return failed("cannot read the system's CA certificates; specify a CA file with " +
                  options::setting_name("tls.ca_file"));
  if (!ca.empty() && SSL_CTX_load_verify_locations(raw, ca.c_str(), nullptr) != 1)
    return failed("no certificate in " + options::setting_name("tls.ca_file") + " '" + ca +
                  "'; expected a CA certificate in PEM format");
  const auto& certificate = options_.certificate_file;
  if (certificate.empty()) return context;
  if (SSL_CTX_use_certificate_chain_file(raw, certificate.c_str()) != 1)
    return failed("no certificate in " + options::setting_name("tls.certificate_file") + " '" + certificate +
                  "'; expected a client certificate in PEM format");
  // This call also checks that key and certificate belong together.
  if (SSL_CTX_use_PrivateKey_file(raw, options_.key_file.c_str(), SSL_FILETYPE_PEM) != 1)
    return failed(options::setting_name("tls.key_file") + " '" + options_.key_file +
                  "' must be the private key for " + options::setting_name("tls.certificate_file") +
                  ", in PEM format without a passphrase");
  return context;
}

expected<SSL_CTX*, std::string> TlsContext::current() {
  // Read inode, size and time before the files themselves. If a file changes in between, they no longer fit
  // it, and the next call reads the file again.
  auto now = signature();
  if (context_ && now == made_of_) return context_.get();
  auto made = make();
  if (!made) return unexpected<std::string>(std::move(made.error()));
  context_ = std::move(*made);
  made_of_ = std::move(now);
  return context_.get();
}

std::optional<CertificateDates> dates_of(const X509* certificate) {
  std::tm first{}, last{};
  if (certificate == nullptr || ASN1_TIME_to_tm(X509_get0_notBefore(certificate), &first) != 1 ||
      ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &last) != 1)
    return std::nullopt;
  const auto instant = [](const std::tm& time) {
    const std::chrono::sys_days day =
        std::chrono::year{time.tm_year + 1900} / (time.tm_mon + 1) / time.tm_mday;
    return day + std::chrono::seconds{(time.tm_hour * 60 + time.tm_min) * 60 + time.tm_sec};
  };
  return CertificateDates{instant(first), instant(last)};
}

std::optional<CertificateDates> TlsContext::client_certificate_dates() {
  const auto context = current();
  return context ? dates_of(SSL_CTX_get0_certificate(*context)) : std::nullopt;
}

}  // namespace redlock::net
