// The callbacks are std::functions. They are called once per event, not once per request, so their cost does not
// matter. They are destroyed in libuv's close callback, which never runs inside one of them.
#include "lock/net/socket/stream.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

namespace redlock::net {
namespace {

// A machine that died does not close its connections. So the kernel probes an idle connection after this
// time.
constexpr int kKeepAliveSeconds = 5;
// If data is not acknowledged within this time, the kernel ends the connection. By default it would retry for
// a quarter of an hour.
constexpr int kUnacknowledgedMillis = 10000;

// The limit of reads from one socket in a loop iteration. A server that never stops sending must not keep the
// loop from serving the other nodes.
constexpr int kReadsPerIteration = 16;

// The limit of unsent bytes. The requests of a client never need so many. But a hostile server could request
// new TLS keys without end, and never read the client's answers. These would use up the memory.
constexpr std::size_t kMaxWaiting = 96U << 20;

// Buffers up to this size keep their memory for the next write. Larger ones are left from a burst, such as
// thousands of leases extended at once, and are freed.
constexpr std::size_t kKept = 256U << 10;
void empty(std::string& buffer) {
  if (buffer.capacity() > kKept) {
    buffer = std::string();
  } else {
    buffer.clear();
  }
}

socklen_t size_of(const sockaddr_storage& address) {
  switch (address.ss_family) {
    case AF_INET:
      return sizeof(sockaddr_in);
    case AF_INET6:
      return sizeof(sockaddr_in6);
    default:
      return sizeof(sockaddr_un);
  }
}

template <class Call>
auto uninterrupted(Call call) {
  auto result = call();
  while (result < 0 && errno == EINTR) result = call();
  return result;
}

}  // namespace

StreamPtr Stream::connect(uv_loop_t* loop, Lifetime& lifetime, ReadBuffer& buffer,
                          const sockaddr_storage& address, std::function<void(int)> opened, int& status) {
  status = 0;
  const int fd = socket(address.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (fd < 0) {
    status = uv_translate_sys_error(errno);
    return nullptr;
  }
  const int connected = ::connect(fd, reinterpret_cast<const sockaddr*>(&address), size_of(address));
  // If a signal interrupts connect() (EINTR), the kernel continues to connect. So that is no failure.
  if (connected != 0 && errno != EINPROGRESS && errno != EINTR) {
    status = uv_translate_sys_error(errno);
    ::close(fd);
    return nullptr;
  }
  auto* stream = new Stream(lifetime, buffer, fd);
  status = uv_poll_init(loop, &stream->poll_, fd);
  if (status != 0) {
    ::close(fd);
    delete stream;
    return nullptr;
  }
  lifetime.add();
  stream->poll_.data = stream;
  stream->opened_ = std::move(opened);
  if (address.ss_family != AF_UNIX) stream->set_tcp_options();
  stream->poll(UV_WRITABLE);
  return StreamPtr(stream);
}

// If the destination is an address of this machine, the kernel takes it as the source address, too. Only for
// 127.0.0.2 and the like does it take another one.
bool Stream::is_local() const {
  const auto address_by = [this](auto get) {
    sockaddr_storage address{};
    socklen_t size = sizeof address;
    std::array<char, INET6_ADDRSTRLEN> text{};
    if (get(fd_, reinterpret_cast<sockaddr*>(&address), &size) != 0) return std::string();
    if (address.ss_family == AF_UNIX) return std::string("unix");
    if (address.ss_family == AF_INET6)
      uv_ip6_name(reinterpret_cast<const sockaddr_in6*>(&address), text.data(), text.size());
    else
      uv_ip4_name(reinterpret_cast<const sockaddr_in*>(&address), text.data(), text.size());
    return std::string(text.data());
  };
  const std::string peer = address_by(::getpeername);
  return !peer.empty() && (peer.starts_with("127.") || peer == address_by(::getsockname));
}

void Stream::set_tcp_options() const {
  // The socket works without any of these options, so failures are ignored.
  const auto set = [this](int level, int name, int value) {
    setsockopt(fd_, level, name, &value, sizeof value);
  };
  set(IPPROTO_TCP, TCP_NODELAY, 1);
  set(SOL_SOCKET, SO_KEEPALIVE, 1);
  set(IPPROTO_TCP, TCP_KEEPIDLE, kKeepAliveSeconds);
  set(IPPROTO_TCP, TCP_KEEPINTVL, kKeepAliveSeconds);
  set(IPPROTO_TCP, TCP_USER_TIMEOUT, kUnacknowledgedMillis);
}

void Stream::poll(int events) {
  uv_poll_start(&poll_, events, [](uv_poll_t* handle, int status, int happened) noexcept {
    static_cast<Stream*>(handle->data)->on_event(status, happened);
  });
}

// A negative `status` means that the socket has an error, and that libuv no longer polls it. There will be no
// other event. So read the socket to its end, to get the data that arrived before the error, and the error
// itself.
void Stream::on_event(int status, int events) {
  if (closing_) return;
  if (!is_open_) return on_opened();
  if (status < 0 || (events & UV_READABLE) != 0) on_readable(status < 0);
  if (closing_ || status < 0) return;
  if ((events & UV_WRITABLE) != 0 && busy()) write_rest();
}

void Stream::on_opened() {
  int error = 0;
  socklen_t size = sizeof error;
  if (getsockopt(fd_, SOL_SOCKET, SO_ERROR, &error, &size) != 0) error = errno;
  uv_poll_stop(&poll_);
  is_open_ = error == 0;
  opened_(error == 0 ? 0 : uv_translate_sys_error(error));
}

void Stream::secure(std::unique_ptr<Tls> tls, std::function<void()> secured) {
  tls_ = std::move(tls);
  secured_ = std::move(secured);
}

std::string Stream::tls_problem() const {
  if (is_securing()) return tls_->silence();
  return tls_ ? tls_->problem() : std::string();
}

void Stream::read(std::function<void(std::string_view)> bytes, std::function<void(int)> ended) {
  bytes_ = std::move(bytes);
  ended_ = std::move(ended);
  poll(UV_READABLE);
  if (!tls_) return;
  tls_->shake_hands();
  send_wire();
}

void Stream::on_readable(bool to_the_end) {
  for (int i = 0; to_the_end || i < kReadsPerIteration; ++i) {
    const auto size = uninterrupted([this] { return recv(fd_, buffer_.data(), buffer_.size(), 0); });
    if (size < 0 && (errno == EAGAIN || errno == EWOULDBLOCK)) return;
    if (size <= 0) {
      const int status = size == 0 ? static_cast<int>(UV_EOF) : uv_translate_sys_error(errno);
      uv_poll_stop(&poll_);
      return ended_(status);
    }
    const std::string_view got(buffer_.data(), static_cast<std::size_t>(size));
    if (tls_)
      on_wire(got);
    else
      bytes_(got);
    // A partly filled buffer means that the socket is empty; another call would only return EAGAIN.
    if (closing_ || (!to_the_end && static_cast<std::size_t>(size) < buffer_.size())) return;
  }
}

// `wire` is a part of buffer_. Tls::feed() copies these encrypted bytes first. So the decrypted bytes can
// overwrite them in buffer_.
void Stream::on_wire(std::string_view wire) {
  tls_->feed(wire);
  if (tls_->state() == Tls::State::handshake) {
    tls_->shake_hands();
    if (tls_->state() == Tls::State::open)
      secured_();  // what this callback writes is sent together with the end of the handshake
  }
  while (!closing_) {
    const auto plain = tls_->read(buffer_.data(), buffer_.size());
    if (plain.empty()) break;
    bytes_(plain);
  }
  if (closing_) return;
  send_wire();
  const auto state = tls_->state();
  if (state != Tls::State::closed && state != Tls::State::failed) return;
  uv_poll_stop(&poll_);
  ended_(state == Tls::State::closed ? UV_EOF : UV_EPROTO);
}

// Sends the encrypted bytes that TLS has produced: requests, or messages of TLS itself, such as a handshake.
// If an earlier write is incomplete, the new bytes are appended to its unsent rest.
void Stream::send_wire() {
  tls_->take_wire(busy() ? rest_ : wire_);
  if (!wire_.empty()) return transmit(wire_);
  if (rest_.size() > kMaxWaiting) write_error_ = UV_ENOBUFS;
}

// Returns how many bytes the kernel accepted. Stores an error in write_error_.
std::size_t Stream::send_some(std::string_view bytes) {
  const auto sent = uninterrupted([&] { return send(fd_, bytes.data(), bytes.size(), MSG_NOSIGNAL); });
  if (sent >= 0) return static_cast<std::size_t>(sent);
  if (errno != EAGAIN && errno != EWOULDBLOCK) write_error_ = uv_translate_sys_error(errno);
  return 0;
}

void Stream::write(std::string& out) {
  if (busy() || out.empty()) return;
  if (!tls_) return transmit(out);
  tls_->write(out);
  empty(out);
  send_wire();
  if (tls_->state() == Tls::State::failed) write_error_ = UV_EPROTO;
}

// Sends as much as the kernel accepts, and keeps the rest for later. Call it only if no earlier write is
// incomplete.
void Stream::transmit(std::string& out) {
  if (write_error_ != 0) return empty(out);
  const std::size_t sent = send_some(out);
  if (sent == out.size() || write_error_ != 0) return empty(out);
  rest_.swap(out);
  rest_sent_ = sent;
  poll(UV_READABLE | UV_WRITABLE);
}

void Stream::write_rest() {
  rest_sent_ += send_some(std::string_view(rest_).substr(rest_sent_));
  if (rest_sent_ < rest_.size() && write_error_ == 0) return;
  empty(rest_);
  poll(UV_READABLE);
  if (drained_) drained_();
}

void Stream::end_by_reset() const {
  const linger reset{.l_onoff = 1, .l_linger = 0};
  setsockopt(fd_, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
}

void Stream::close() {
  closing_ = true;
  uv_close(reinterpret_cast<uv_handle_t*>(&poll_), [](uv_handle_t* handle) noexcept {
    auto* self = static_cast<Stream*>(handle->data);
    Lifetime& lifetime = self->lifetime_;
    ::close(self->fd_);
    delete self;
    lifetime.drop();
  });
}

}  // namespace redlock::net
