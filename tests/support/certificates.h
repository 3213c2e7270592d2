// A test's own certificate authority and the certificates it issues, as PEM files in a directory.
#pragma once

#include <openssl/types.h>

#include <memory>
#include <string>

namespace redlock::test {

// A temporary directory, removed by the destructor.
class TempDirectory {
 public:
  TempDirectory();
  ~TempDirectory();
  TempDirectory(const TempDirectory&) = delete;
  TempDirectory& operator=(const TempDirectory&) = delete;
  [[nodiscard]] std::string operator/(const std::string& file) const { return path_ + "/" + file; }

 private:
  std::string path_;
};

struct KeyPair {
  std::string certificate_file;
  std::string key_file;
};

class CertificateAuthority {
 public:
  // Writes the CA's own certificate to `file`.
  CertificateAuthority(const std::string& name, std::string file);
  ~CertificateAuthority();
  CertificateAuthority(const CertificateAuthority&) = delete;
  CertificateAuthority& operator=(const CertificateAuthority&) = delete;

  [[nodiscard]] const std::string& file() const { return file_; }
  // Writes `stem`.crt and `stem`.key, and overwrites existing files. `names` is, for example,
  // "DNS:localhost,IP:127.0.0.1". The certificate is valid from `from_days` to `until_days` from now.
  KeyPair issue(const std::string& stem, const std::string& names, int from_days = -1,
                int until_days = 1) const;

 private:
  std::string file_;
  EVP_PKEY* key_;
  X509* certificate_;
};

}  // namespace redlock::test
