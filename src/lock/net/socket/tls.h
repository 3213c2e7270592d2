// The client's side of TLS for one connection. This class does no I/O: OpenSSL works on two buffers in
// memory, and a Stream moves the encrypted bytes between them and the socket.
#pragma once

#include <openssl/types.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lock/net/socket/tls_context.h"
#include "redlock/error.h"

namespace redlock::net {

class Tls {
 public:
  enum class State : std::uint8_t { handshake, open, closed, failed };

  // The server's certificate must be valid for `host`, unless the options set another name.
  Tls(SSL_CTX* context, const TlsOptions& options, const std::string& host);
  ~Tls();
  Tls(const Tls&) = delete;
  Tls& operator=(const Tls&) = delete;

  [[nodiscard]] State state() const { return state_; }
  // Why TLS failed, in one line with the remedy.
  [[nodiscard]] const std::string& problem() const { return problem_; }
  // The cause is `tls`, or `max_clients`: a server with too many clients sends that error unencrypted before
  // it closes.
  [[nodiscard]] Cause cause() const { return cause_; }
  // The likely reason if the server closed the connection during the handshake, without a TLS error.
  [[nodiscard]] std::string silence() const;
  // The verified chain, from the server's own certificate to the CA. Call it after the handshake.
  [[nodiscard]] std::vector<CertificateDates> certificate_chain() const;

  // Adds encrypted bytes from the server. The next call of shake_hands() or read() processes them.
  void feed(std::string_view wire);
  void shake_hands();
  // Writes decrypted bytes to `buffer`, at most `size`, and returns them. Returns nothing if more input is
  // needed, or if the connection has ended.
  std::string_view read(char* buffer, std::size_t size);
  // Encrypts `plain`. Call it only while the connection is open.
  void write(std::string_view plain);
  // Appends the encrypted bytes for the server to `out`.
  void take_wire(std::string& out);

 private:
  static int on_certificate(int ok, X509_STORE_CTX* store);
  static int on_certificate_wanted(SSL* ssl, X509** certificate, EVP_PKEY** key);
  static void on_message(int written, int version, int type, const void* bytes, std::size_t size, SSL* ssl,
                         void* self);
  void expect_name(const TlsOptions& options, const std::string& host);
  void on_clear_text(std::string_view text);
  void fail(int result);

  SSL* ssl_;
  BIO* from_server_;  // ssl_ owns this BIO and the next one
  BIO* to_server_;
  State state_ = State::handshake;
  std::string name_;  // the name that the server's certificate must have
  bool speaks_tls_ = false;
  bool wants_certificate_ = false;  // the server asked for a client certificate, but none is configured
  int key_updates_ = 0;             // number of key changes since the last data
  std::string in_clear_;            // what the server sent instead of TLS
  std::string rejection_;           // why the server's certificate was rejected
  Cause cause_ = Cause::tls;
  std::string problem_;
};

}  // namespace redlock::net
