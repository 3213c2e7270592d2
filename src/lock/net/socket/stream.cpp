// Any callback may close the stream. It can connect again only in a later event of the loop, so after a
// callback, is_connected_ tells whether to go on.
#include "lock/net/socket/stream.h"

#include <algorithm>

#include "lock/config/node_mode.h"
#include "lock/os/clocks.h"
#include "lock/os/descriptors.h"

namespace redlock::net {
namespace {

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

// Returns the address of the URL's socket, or that of `host` if this is an IP address. Then no look-up is
// needed.
std::optional<sockaddr_storage> known_address(const NodeUrl& url, const std::string& host) {
  sockaddr_storage address{};
  if (url.transport == NodeUrl::Transport::unix_socket) {
    auto& socket = reinterpret_cast<sockaddr_un&>(address);
    socket.sun_family = AF_UNIX;
    url.path.copy(socket.sun_path, sizeof socket.sun_path - 1);
    return address;
  }
  if (uv_ip4_addr(host.c_str(), url.port, reinterpret_cast<sockaddr_in*>(&address)) == 0) return address;
  address = {};
  if (uv_ip6_addr(host.c_str(), url.port, reinterpret_cast<sockaddr_in6*>(&address)) == 0) return address;
  return std::nullopt;
}

// Some services announce their shards by IP address, but have a certificate only for the name in the URL.
const std::string& certificate_name(const NodeUrl& server) {
  if (server.members.empty() || options::mode_of(server) != options::Mode::unguarded) return server.host;
  const std::string& seed = server.members.front().host;
  return known_address(server, server.host) && !known_address(server, seed) ? seed : server.host;
}

}  // namespace

// ---- connecting

void Stream::open(const NodeUrl& server, core::Micros limit, core::Micros min_handshake) {
  close();
  server_ = server;
  limit_ = deadline_ = limit;
  min_handshake_ = min_handshake;
  if (server.path.size() >= sizeof(sockaddr_un::sun_path))
    return fail({StreamError::Kind::unreachable, Cause::not_connected, "the path is too long"});
  os::occupy_standard_descriptors();
  if (known_address(server, server.host)) return on_looked_up({{server.host}, {}});
  context_.lifetime->add();
  lookup_ = os::look_up(context_.loop, server.host, std::bind_front(&Stream::on_looked_up, this),
                        [lifetime = context_.lifetime] { lifetime->drop(); });
  events_.moved();
}

void Stream::on_looked_up(const os::Found& found) {
  lookup_.reset();
  last_error_ = found.error.empty() ? "the host name does not resolve to any address" : found.error;
  for (const std::string& numeric : found.addresses)
    if (const auto address = known_address(server_, numeric)) addresses_.push_back(*address);
  try_next_address();
}

void Stream::try_next_address() {
  while (!addresses_.empty()) {
    const core::Micros now = os::transport_clock();
    deadline_ = now + (limit_ - now) / std::ssize(addresses_);
    const int status = connect(addresses_.front());
    addresses_.erase(addresses_.begin());
    if (status == 0) return events_.moved();
    last_error_ = uv_strerror(status);
  }
  fail({StreamError::Kind::unreachable, Cause::not_connected, last_error_});
}

// Returns 0, or the error if the attempt failed at once.
int Stream::connect(const sockaddr_storage& address) {
  const auto fd = os::begin_connecting(address);
  if (!fd) return fd.error();
  auto socket = std::make_unique<Socket>(Socket{*fd, *context_.lifetime});
  if (const int status = uv_poll_init_socket(context_.loop, &socket->poll, *fd); status != 0) {
    os::close_socket(*fd);
    return status;
  }
  context_.lifetime->add();
  socket->poll.data = this;
  socket_.reset(socket.release());
  poll(UV_WRITABLE);
  return 0;
}

void Stream::on_connected() {
  if (const int status = os::connect_result(socket_->fd); status != 0) {
    last_error_ = uv_strerror(status);
    socket_.reset();
    return try_next_address();
  }
  if (server_.path.empty()) os::limit_retransmissions(socket_->fd);
  if (server_.tls) {
    const auto context = context_.tls.current();
    if (!context) return fail({StreamError::Kind::tls_setup, Cause::tls, context.error()});
    tls_ = std::make_unique<Tls>(*context, context_.tls.options(), certificate_name(server_));
  }
  is_connected_ = true;
  decoder_.emplace();
  deadline_ = std::max(limit_, os::transport_clock() + min_handshake_);
  poll(UV_READABLE);
  events_.moved();
  if (!tls_) return events_.opened();
  tls_->shake_hands();
  send_wire();
}

void Stream::expire(core::Micros now) {
  using Kind = StreamError::Kind;
  if (!is_open() || now < deadline_) return;
  if (is_connected_) return fail({is_securing() ? Kind::tls_timeout : Kind::timeout, Cause::connecting});
  if (now < limit_ && !addresses_.empty()) return try_next_address();
  fail({Kind::unreachable, Cause::connecting,
        lookup_ ? "the DNS lookup of " + server_.host + " timed out" : "no response"});
}

// ---- receiving

void Stream::poll(int events) {
  uv_poll_start(&socket_->poll, events, [](uv_poll_t* handle, int status, int happened) noexcept {
    static_cast<Stream*>(handle->data)->on_event(status, happened);
  });
}

// A negative `status` means that the socket has an error, and that libuv no longer polls it. There will be no
// other event. So read the socket to its end, to get the data that arrived before the error, and the error
// itself.
void Stream::on_event(int status, int events) {
  if (!is_connected_) return on_connected();
  if (status < 0 || (events & UV_READABLE) != 0) on_readable(status < 0);
  if (status >= 0 && (events & UV_WRITABLE) != 0 && busy()) write_rest();
}

void Stream::on_readable(bool to_the_end) {
  auto& buffer = context_.read_buffer;
  for (int i = 0; to_the_end || i < kReadsPerIteration; ++i) {
    const std::ptrdiff_t size = os::receive_some(socket_->fd, buffer);
    if (size == UV_EAGAIN) return;
    if (size <= 0) return on_ended(size == 0 ? UV_EOF : static_cast<int>(size));
    const std::string_view got(buffer.data(), static_cast<std::size_t>(size));
    tls_ ? on_wire(got) : on_plain(got);
    // A partly filled buffer means that the socket is empty; another call would only return EAGAIN.
    if (!is_connected_ || (!to_the_end && got.size() < buffer.size())) return;
  }
}

void Stream::on_plain(std::string_view bytes) {
  decoder_->feed(bytes);
  events_.received();
}

// `wire` is a part of the read buffer. Tls::feed() copies these encrypted bytes first. So the decrypted bytes
// can overwrite them.
void Stream::on_wire(std::string_view wire) {
  tls_->feed(wire);
  if (is_securing()) {
    tls_->shake_hands();
    // What this callback writes is sent together with the end of the handshake.
    if (tls_->state() == Tls::State::open) events_.opened();
  }
  while (is_connected_) {
    const auto plain = tls_->read(context_.read_buffer.data(), context_.read_buffer.size());
    if (plain.empty()) break;
    on_plain(plain);
  }
  if (!is_connected_) return;
  send_wire();
  if (tls_->state() == Tls::State::closed) return on_ended(UV_EOF);
  if (tls_->state() == Tls::State::failed) on_ended(UV_EPROTO);
}

// ---- sending

// Sends the encrypted bytes that TLS has produced: requests, or messages of TLS itself, such as a handshake.
// If an earlier write is incomplete, the new bytes are appended to its unsent rest.
void Stream::send_wire() {
  tls_->take_wire(busy() ? rest_ : wire_);
  if (!wire_.empty()) return transmit(wire_);
  if (rest_.size() > kMaxWaiting) write_error_ = UV_ENOBUFS;
}

// Returns how many bytes the kernel accepted. Stores an error in write_error_.
std::size_t Stream::send_some(std::string_view bytes) {
  const std::ptrdiff_t sent = os::send_some(socket_->fd, bytes);
  if (sent >= 0) return static_cast<std::size_t>(sent);
  if (sent != UV_EAGAIN) write_error_ = static_cast<int>(sent);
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
  if (events_.drained) events_.drained();
}

// ---- closing

void Stream::on_ended(int status) {
  using Kind = StreamError::Kind;
  const std::string problem = !tls_ ? "" : is_securing() ? tls_->silence() : tls_->problem();
  if (!problem.empty())
    return fail({tls_->cause() == Cause::tls ? Kind::tls : Kind::refused, tls_->cause(), problem});
  if (status == UV_EOF) return fail({Kind::closed, Cause::not_connected, "closed by the server"});
  fail({Kind::broken, Cause::not_connected, uv_strerror(status)});
}

void Stream::fail(const StreamError& error) {
  close();
  events_.failed(error);
}

void Stream::close() {
  lookup_.reset();
  addresses_.clear();
  socket_.reset();
  is_connected_ = false;
  tls_.reset();
  decoder_.reset();
  write_error_ = 0;
  std::string().swap(rest_);
  std::string().swap(wire_);
}

void Stream::Close::operator()(Socket* socket) const {
  socket->poll.data = socket;
  uv_close(reinterpret_cast<uv_handle_t*>(&socket->poll), [](uv_handle_t* handle) noexcept {
    auto* const closed = static_cast<Socket*>(handle->data);
    Lifetime& lifetime = closed->lifetime;
    os::close_socket(closed->fd);
    delete closed;
    lifetime.drop();
  });
}

}  // namespace redlock::net
