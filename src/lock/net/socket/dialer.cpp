#include "lock/net/socket/dialer.h"

#include <sys/un.h>

#include <utility>

#include "lock/net/loop/clocks.h"
#include "lock/os/descriptors.h"

namespace redlock::net {
namespace {

// Returns the address of the URL's socket, or that of `host` if this is an IP address. Then no look-up is needed.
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

}  // namespace

Dialer::Dialer(uv_loop_t* loop, Lifetime& lifetime, ReadBuffer& buffer, const NodeUrl& url,
               std::function<void()> moved)
    : loop_(loop), lifetime_(lifetime), buffer_(buffer), url_(url), moved_(std::move(moved)) {}

void Dialer::aim_at(const NodeUrl& url) {
  stop();
  url_ = url;
}

void Dialer::dial(core::Micros limit, Done done) {
  done_ = std::move(done);
  limit_ = address_limit_ = limit;
  addresses_.clear();
  next_ = 0;
  last_error_.clear();
  if (url_.path.size() >= sizeof(sockaddr_un::sun_path))
    return finish({nullptr, "the path is too long", false});
  os::occupy_standard_descriptors();
  if (const auto address = known_address(url_, url_.host)) {
    addresses_.push_back(*address);
    return try_next();
  }
  lifetime_.add();
  lookup_ = os::look_up(
      loop_, url_.host, [this](const os::Found& found) { on_looked_up(found); },
      [&lifetime = lifetime_] { lifetime.drop(); });
}

void Dialer::on_looked_up(const os::Found& found) {
  lookup_.reset();
  last_error_ = found.error;
  for (const std::string& numeric : found.addresses)
    if (const auto address = known_address(url_, numeric)) addresses_.push_back(*address);
  try_next();
}

void Dialer::try_next() {
  while (next_ < addresses_.size()) {
    const core::Micros now = transport_clock();
    address_limit_ = now + (limit_ - now) / static_cast<std::int64_t>(addresses_.size() - next_);
    int status = 0;
    stream_ = Stream::connect(
        loop_, lifetime_, buffer_, addresses_[next_++], [this](int opened) { on_opened(opened); }, status);
    if (stream_) return moved_();
    last_error_ = uv_strerror(status);
  }
  finish(
      {nullptr, last_error_.empty() ? "the host name does not resolve to any address" : last_error_, false});
}

void Dialer::on_opened(int status) {
  if (status == 0) return finish({std::move(stream_), {}, false});
  last_error_ = uv_strerror(status);
  stream_.reset();
  try_next();
}

void Dialer::expire(core::Micros now) {
  if (!done_ || now < address_limit_) return;
  if (now < limit_ && next_ < addresses_.size()) {
    last_error_ = uv_strerror(UV_ETIMEDOUT);
    return try_next();
  }
  finish(
      {nullptr, lookup_ != nullptr ? "the DNS lookup of " + url_.host + " timed out" : "no response", true});
}

void Dialer::finish(Dialed dialed) {
  lookup_.reset();
  stream_.reset();
  address_limit_ = limit_;
  const auto done = std::exchange(done_, nullptr);
  done(std::move(dialed));
}

void Dialer::stop() {
  done_ = nullptr;
  lookup_.reset();
  stream_.reset();
}

}  // namespace redlock::net
