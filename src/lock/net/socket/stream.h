// A connection to a Redis server or Sentinel, from its name to its replies. A Stream looks the name up
// without blocking the loop, connects, performs the TLS handshake, sends bytes and decodes what arrives. It
// can be opened again after it has closed.
//
// A name's addresses are tried one after the other. Each gets an equal share of the time left, so that one
// that drops packets does not use up the time of the others.
//
// It uses uv_poll_t rather than uv_tcp_t and uv_pipe_t, since those write without MSG_NOSIGNAL. A server that
// closes at the wrong moment would then end the whole process with SIGPIPE. A library cannot demand that the
// application ignores that signal.
#pragma once

#include <uv.h>

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "lock/core/base/time.h"
#include "lock/net/loop/lifetime.h"
#include "lock/net/socket/tls.h"
#include "lock/net/socket/tls_context.h"
#include "lock/os/lookup.h"
#include "lock/os/socket.h"
#include "lock/redis/codec.h"
#include "redlock/node_url.h"

namespace redlock::net {

// What all streams of a loop share.
struct StreamContext {
  uv_loop_t* loop = nullptr;
  Lifetime* lifetime = nullptr;
  TlsContext tls{TlsOptions{}};
  std::array<char, 64U << 10> read_buffer{};  // each read is processed completely before the next
};

struct StreamError {
  enum class Kind : std::uint8_t {
    unreachable,  // no address accepted the connection in time
    tls_setup,    // the client's own TLS settings or files are unusable
    tls,
    refused,  // instead of a TLS handshake, the server said that it has too many clients
    closed,   // by the server
    broken,   // the socket reported an error
    tls_timeout,
    timeout  // connected, but still open at deadline()
  };
  Kind kind;
  Cause cause;
  std::string text{};  // empty for the timeouts
};

class Stream {
 public:
  // A callback may close the stream, but must not destroy it. None is called after close().
  struct Events {
    std::function<void()> moved;     // deadline() may have become earlier
    std::function<void()> opened;    // connected, and through the TLS handshake: write() may be called
    std::function<void()> received;  // call next() until it has no more replies
    // The stream has closed itself, after delivering all that had arrived. May be called before open()
    // returns.
    std::function<void(const StreamError&)> failed;
    std::function<void()> drained{};  // busy() has become false; may be empty
  };

  Stream(StreamContext& context, Events events) : context_(context), events_(std::move(events)) {}
  Stream(const Stream&) = delete;
  Stream& operator=(const Stream&) = delete;

  // Begins to connect. The server must accept the connection by `limit`, a time of transport_clock(). From
  // then on, deadline() is `limit`, but at least `min_handshake` later.
  void open(const NodeUrl& server, core::Micros limit, core::Micros min_handshake = {});
  void close();
  [[nodiscard]] bool is_open() const { return lookup_ || socket_; }
  [[nodiscard]] bool is_connected() const { return is_connected_; }
  // Until its own handshake is over, the owner must call expire() at deadline(). That tries the next address,
  // or fails.
  [[nodiscard]] core::Micros deadline() const { return deadline_; }
  void expire(core::Micros now);

  // ---- after Events::opened
  redis::Decoder::Status next(redis::Value& reply) { return decoder_->next(reply); }
  // What is wrong with the reply, after next() returned `broken`.
  [[nodiscard]] const std::string& problem() const { return decoder_->problem(); }
  // Sends all of `out`, in one system call if the socket has room. Otherwise busy() is true until the rest is
  // sent. Do not call write() while busy() is true.
  void write(std::string& out);
  [[nodiscard]] bool busy() const { return !rest_.empty(); }
  // After a failed write, the unsent bytes are dropped, but the stream continues to read: the server may have
  // sent a message before it closed the connection. To stop waiting for that, call stop_reading().
  [[nodiscard]] bool has_write_failed() const { return write_error_ != 0; }
  void stop_reading() { on_ended(write_error_); }
  // Call this before close() so that the server does not execute old requests late.
  void reset_on_close() const { os::reset_on_close(socket_->fd); }
  [[nodiscard]] bool is_local() const { return os::has_local_peer(socket_->fd); }
  [[nodiscard]] std::vector<CertificateDates> certificate_chain() const {
    return tls_ ? tls_->certificate_chain() : std::vector<CertificateDates>();
  }

 private:
  // Outlives the stream until libuv has closed the handle.
  struct Socket {
    uv_os_sock_t fd;
    Lifetime& lifetime;
    uv_poll_t poll{};
  };
  struct Close {
    void operator()(Socket* socket) const;
  };

  void on_looked_up(const os::Found& found);
  void try_next_address();
  int connect(const sockaddr_storage& address);
  void on_connected();
  void poll(int events);
  void on_event(int status, int events);
  void on_readable(bool to_the_end);
  void on_plain(std::string_view bytes);
  void on_wire(std::string_view wire);
  void on_ended(int status);
  void fail(const StreamError& error);
  [[nodiscard]] bool is_securing() const { return tls_ && tls_->state() == Tls::State::handshake; }
  void send_wire();
  void transmit(std::string& out);
  void write_rest();
  std::size_t send_some(std::string_view bytes);

  StreamContext& context_;
  const Events events_;
  NodeUrl server_;
  core::Micros limit_{0};
  core::Micros min_handshake_{0};
  core::Micros deadline_{0};
  std::unique_ptr<os::Lookup> lookup_;
  std::vector<sockaddr_storage> addresses_;  // those not tried yet
  std::string last_error_;                   // of the look-up, or of the latest address
  std::unique_ptr<Socket, Close> socket_;
  bool is_connected_ = false;
  std::unique_ptr<Tls> tls_;
  std::optional<redis::Decoder> decoder_;
  int write_error_ = 0;
  std::string rest_;  // bytes from rest_sent_ on are not accepted by the kernel yet
  std::size_t rest_sent_ = 0;
  std::string wire_;  // encrypted bytes to send
};

}  // namespace redlock::net
