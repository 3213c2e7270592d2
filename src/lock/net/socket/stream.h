// One socket, TCP or unix, from connect to close: it sends and receives bytes, in the clear or by TLS, and
// does not interpret them.
//
// It uses uv_poll_t rather than uv_tcp_t and uv_pipe_t, since those write without MSG_NOSIGNAL. A server that
// closes at the wrong moment would then end the whole process with SIGPIPE. A library cannot demand that the
// program ignores that signal.
//
// A Stream is owned through a StreamPtr. When that is reset or destroyed, the socket closes: no callback runs
// afterwards, and libuv's close callback frees the memory.
#pragma once

#include <sys/socket.h>
#include <uv.h>

#include <array>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "lock/net/loop/lifetime.h"
#include "lock/net/socket/tls.h"

namespace redlock::net {

// The read buffer for all sockets of a loop. They can share it, since each read is processed completely
// before the next.
using ReadBuffer = std::array<char, 64U << 10>;

class Stream {
 public:
  struct Closer {
    void operator()(Stream* stream) const { stream->close(); }
  };
  using Ptr = std::unique_ptr<Stream, Closer>;

  // Begins to connect. `opened` is called later, with 0 or libuv's error number. Returns null if the attempt
  // failed at once; `status` then has the reason.
  static Ptr connect(uv_loop_t* loop, Lifetime& lifetime, ReadBuffer& buffer, const sockaddr_storage& address,
                     std::function<void(int status)> opened, int& status);

  // Switches to TLS. Call it after `opened` was called, and before read(), which begins the TLS handshake.
  // Write nothing before `secured` is called.
  void secure(std::unique_ptr<Tls> tls, std::function<void()> secured);
  [[nodiscard]] bool is_securing() const { return tls_ && tls_->state() == Tls::State::handshake; }
  // Why TLS ended the connection; empty if it did not.
  [[nodiscard]] std::string tls_problem() const;
  // The cause that belongs to tls_problem(): `tls`, or `max_clients` if the server has too many clients.
  [[nodiscard]] Cause tls_cause() const { return tls_ ? tls_->cause() : Cause::tls; }
  [[nodiscard]] std::optional<std::chrono::sys_seconds> certificate_expiry() const {
    return tls_ ? tls_->certificate_expiry() : std::nullopt;
  }

  // Starts to read. Call it after `opened` was called. `bytes` gets what arrives. `ended` is called once,
  // after all bytes, with UV_EOF or an error.
  void read(std::function<void(std::string_view)> bytes, std::function<void(int status)> ended);

  // Sends all of `out`, in one system call if the socket has room. Otherwise busy() is true until the rest is
  // sent, and then the callback of on_drained() is called. Do not call write() while busy() is true.
  void write(std::string& out);
  [[nodiscard]] bool busy() const { return !rest_.empty(); }
  void on_drained(std::function<void()> drained) { drained_ = std::move(drained); }
  // The error of a failed write, or 0. The unsent bytes are dropped, but the stream continues to read. The
  // server may have sent a message before it closed the connection. `ended` is called after that message.
  [[nodiscard]] int write_error() const { return write_error_; }
  // Makes the stream close with a TCP reset. The kernel then drops the data that it has not delivered yet, so
  // that the server does not execute old requests late.
  void end_by_reset() const;
  // Whether the other end is on this machine, or more exactly in this network namespace.
  [[nodiscard]] bool is_local() const;

 private:
  Stream(Lifetime& lifetime, ReadBuffer& buffer, int fd) : lifetime_(lifetime), buffer_(buffer), fd_(fd) {}
  void close();
  void poll(int events);
  void on_event(int status, int events);
  void on_opened();
  void on_readable(bool to_the_end);
  void on_wire(std::string_view wire);
  void send_wire();
  void transmit(std::string& out);
  void write_rest();
  std::size_t send_some(std::string_view bytes);
  void set_tcp_options() const;

  Lifetime& lifetime_;
  ReadBuffer& buffer_;
  uv_poll_t poll_{};
  int fd_;
  bool closing_ = false;
  bool is_open_ = false;
  int write_error_ = 0;
  std::string rest_;  // bytes from rest_sent_ on are not accepted by the kernel yet
  std::size_t rest_sent_ = 0;
  std::unique_ptr<Tls> tls_;
  std::string wire_;  // encrypted bytes to send
  std::function<void()> secured_;
  std::function<void(int)> opened_;
  std::function<void(std::string_view)> bytes_;
  std::function<void(int)> ended_;
  std::function<void()> drained_;
};

using StreamPtr = Stream::Ptr;

}  // namespace redlock::net
