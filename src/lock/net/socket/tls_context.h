// The TLS settings that all connections of a host share: trusted CAs and the client's own
// certificate, read from the files that the options name. Changed files are read again for the next
// connection; existing connections are not affected.
#pragma once

#include <openssl/types.h>

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "redlock/options.h"
#include "redlock/result.h"

namespace redlock::net {

struct CertificateDates {
  std::chrono::sys_seconds not_before;
  std::chrono::sys_seconds not_after;
};

// Empty if `certificate` is null, or its dates cannot be read.
std::optional<CertificateDates> dates_of(const X509* certificate);

class TlsContext {
 public:
  explicit TlsContext(TlsOptions options) : options_(std::move(options)) {}

  // Returns the context, made from the files as they are now. The error is one line with the remedy. The
  // pointer is valid until the next call; a connection keeps its own reference.
  expected<SSL_CTX*, std::string> current();
  std::optional<CertificateDates> client_certificate_dates();
  [[nodiscard]] const TlsOptions& options() const { return options_; }

 private:
  struct Free {
    void operator()(SSL_CTX* context) const;
  };
  using Context = std::unique_ptr<SSL_CTX, Free>;

  [[nodiscard]] std::vector<long long> signature() const;
  [[nodiscard]] expected<Context, std::string> make() const;

  TlsOptions options_;
  Context context_;
  std::vector<long long> made_of_;  // inode, size and time of the files from which context_ was made
};

}  // namespace redlock::net
