// OpenSSL keeps one error queue per thread, and the application may use OpenSSL as well. So the queue is
// emptied before each call whose result matters: neither side must read the other's errors.
#include "lock/net/socket/tls.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <uv.h>

#include <array>
#include <climits>
#include <new>

#include "lock/config/text/tls_name.h"
#include "lock/core/base/assert.h"
#include "lock/net/socket/tls_context.h"
#include "lock/net/socket/tls_messages.h"
#include "lock/redis/codec.h"

namespace redlock::net {
namespace {

// How often in a row the server may request new TLS keys without sending data. A healthy server needs new
// keys once in millions of records. Each change costs the client more than the server, so a hostile one could
// keep the client busy.
constexpr int kMaxKeyUpdates = 32;

bool is_address(const std::string& host) {
  std::array<unsigned char, sizeof(in6_addr)> bytes{};
  return uv_inet_pton(AF_INET, host.c_str(), bytes.data()) == 0 ||
         (host.find('%') == std::string::npos && uv_inet_pton(AF_INET6, host.c_str(), bytes.data()) == 0);
}

}  // namespace

Tls::Tls(SSL_CTX* context, const TlsOptions& options, const std::string& host)
    : ssl_(SSL_new(context)), from_server_(BIO_new(BIO_s_mem())), to_server_(BIO_new(BIO_s_mem())) {
  if (ssl_ == nullptr || from_server_ == nullptr || to_server_ == nullptr) throw std::bad_alloc();
  SSL_set_bio(ssl_, from_server_, to_server_);
  SSL_set_connect_state(ssl_);
  SSL_set_app_data(ssl_, this);
  SSL_set_verify(ssl_, options.verify ? SSL_VERIFY_PEER : SSL_VERIFY_NONE, &Tls::on_certificate);
  SSL_CTX_set_client_cert_cb(context, &Tls::on_certificate_wanted);
  SSL_set_msg_callback(ssl_, &Tls::on_message);
  SSL_set_msg_callback_arg(ssl_, this);
  expect_name(options, host);
}

Tls::~Tls() {
  SSL_free(ssl_);
}

void Tls::expect_name(const TlsOptions& options, const std::string& host) {
  // Remove the interface (%eth0) of a link-local address: a certificate never contains it.
  name_ = redlock::options::tls_name(options, host.substr(0, host.find('%')));
  X509_VERIFY_PARAM* const wanted = SSL_get0_param(ssl_);
  if (is_address(name_)) {
    REDLOCK_ASSERT(X509_VERIFY_PARAM_set1_ip_asc(wanted, name_.c_str()) == 1);
    return;
  }
  X509_VERIFY_PARAM_set_hostflags(wanted, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  REDLOCK_ASSERT(X509_VERIFY_PARAM_set1_host(wanted, name_.c_str(), name_.size()) == 1);
  REDLOCK_ASSERT(SSL_set_tlsext_host_name(ssl_, name_.c_str()) == 1);
}

// OpenSSL calls this function for each certificate of the chain, and once more for each error. The function
// does not change OpenSSL's verdict. It only writes the error message, since the certificate is no longer
// available after a failed handshake.
int Tls::on_certificate(int ok, X509_STORE_CTX* store) {
  auto* ssl = static_cast<SSL*>(X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx()));
  auto& self = *static_cast<Tls*>(SSL_get_app_data(ssl));
  if (ok != 1 && self.rejection_.empty())
    self.rejection_ = rejection_message(X509_STORE_CTX_get_error(store),
                                        X509_STORE_CTX_get_current_cert(store), self.name_);
  return ok;
}

int Tls::on_certificate_wanted(SSL* ssl, X509**, EVP_PKEY**) {
  static_cast<Tls*>(SSL_get_app_data(ssl))->wants_certificate_ = true;
  return 0;  // send no certificate
}

void Tls::on_message(int written, int, int type, const void* bytes, std::size_t size, SSL*, void* self) {
  if (written == 0 && type == SSL3_RT_HANDSHAKE && size > 0 &&
      *static_cast<const unsigned char*>(bytes) == SSL3_MT_KEY_UPDATE)
    ++static_cast<Tls*>(self)->key_updates_;
}

std::string Tls::silence() const {
  if (cause_ == Cause::max_clients) return redis::clean_text(std::string_view(in_clear_).substr(1));
  if (wants_certificate_) return no_certificate_message();
  if (speaks_tls_) return "the server closed the connection during the TLS handshake";
  return "the server closed the connection before the TLS handshake: it has too many clients (maxclients), "
         "or does not use TLS on this port";
}

std::vector<CertificateDates> Tls::certificate_chain() const {
  std::vector<CertificateDates> found;
  const auto* const chain = SSL_get0_verified_chain(ssl_);
  for (int i = 0; i < sk_X509_num(chain); ++i)
    if (const auto dates = dates_of(sk_X509_value(chain, i))) found.push_back(*dates);
  return found;
}

// Handles a reply that is not TLS. A server with too many clients may send an error message before any
// handshake. Any other text means that the port does not use TLS.
void Tls::on_clear_text(std::string_view text) {
  constexpr std::size_t kMaxChars = 512;
  in_clear_.append(text.substr(0, kMaxChars));
  const bool full = redis::cause_of_error(in_clear_) == Cause::max_clients;
  if (full) cause_ = Cause::max_clients;
  const bool may_go_on =
      in_clear_[0] == '-' && in_clear_.size() < kMaxChars && in_clear_.find('\n') == std::string::npos;
  if (may_go_on) return;
  state_ = State::failed;
  problem_ =
      full ? redis::clean_text(std::string_view(in_clear_).substr(1))
           : "the server does not use TLS on this port; use redis://, or redis+sentinel:// for a Sentinel";
}

void Tls::feed(std::string_view wire) {
  if (wire.empty() || state_ == State::failed) return;
  // A TLS server begins with an alert (21) or a handshake (22). Anything else is not TLS, and OpenSSL would
  // misleadingly report a wrong TLS version.
  if (!speaks_tls_ && (!in_clear_.empty() || (wire[0] != 21 && wire[0] != 22))) return on_clear_text(wire);
  speaks_tls_ = true;
  REDLOCK_ASSERT(wire.size() <= INT_MAX);
  const int size = static_cast<int>(wire.size());
  if (BIO_write(from_server_, wire.data(), size) != size) throw std::bad_alloc();
}

void Tls::shake_hands() {
  if (state_ != State::handshake) return;
  ERR_clear_error();
  const int result = SSL_do_handshake(ssl_);
  if (result == 1)
    state_ = State::open;
  else
    fail(result);
}

std::string_view Tls::read(char* buffer, std::size_t size) {
  if (state_ != State::open) return {};
  ERR_clear_error();
  std::size_t got = 0;
  const int result = SSL_read_ex(ssl_, buffer, size, &got);
  if (key_updates_ > kMaxKeyUpdates) {
    state_ = State::failed;
    problem_ = "the server requested too many TLS key updates";
    return {};
  }
  if (result == 1) {
    key_updates_ = 0;
    return {buffer, got};
  }
  fail(result);
  return {};
}

void Tls::write(std::string_view plain) {
  if (state_ != State::open || plain.empty()) return;
  ERR_clear_error();
  std::size_t sent = 0;
  const int result = SSL_write_ex(ssl_, plain.data(), plain.size(), &sent);
  if (result != 1) return fail(result);
  REDLOCK_ASSERT(sent == plain.size());  // a BIO in memory accepts all bytes
}

void Tls::take_wire(std::string& out) {
  char* bytes = nullptr;
  const long size = BIO_get_mem_data(to_server_, &bytes);
  if (size <= 0) return;
  out.append(bytes, static_cast<std::size_t>(size));
  BIO_reset(to_server_);
}

// Records a failure, unless `result` only means that OpenSSL needs more input.
void Tls::fail(int result) {
  switch (SSL_get_error(ssl_, result)) {
    case SSL_ERROR_WANT_READ:
    case SSL_ERROR_WANT_WRITE:
      return;
    case SSL_ERROR_ZERO_RETURN:
      state_ = State::closed;
      return;
    default:
      break;
  }
  state_ = State::failed;
  const auto code = ERR_get_error();
  ERR_clear_error();
  problem_ = !rejection_.empty() ? rejection_ : failure_message(code, wants_certificate_);
}

}  // namespace redlock::net
