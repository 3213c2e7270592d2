#include "databases/sqlite/messages.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <utility>

namespace redlock::sqlite {
namespace {

// A hand-over message has twice the length of the lock's key, which is at most 1 kB and a prefix, and some
// numbers.
constexpr std::size_t kMaxMessage = 8192;
// Each message costs a read of the file. Messages above this rate are dropped; the client then relies on
// polling.
constexpr int kMaxPerSecond = 5000;
// After this many messages, the loop handles its other events.
constexpr int kMaxAtOnce = 64;

struct Address {
  sockaddr_un name{};
  socklen_t size = 0;
  [[nodiscard]] const sockaddr* get() const { return reinterpret_cast<const sockaddr*>(&name); }
};

// An abstract name begins with a zero byte, and is no path (unix(7)).
std::optional<Address> address_of(const std::string& file, std::string_view channel) {
  std::string text = "redlock/" + file + "/";
  text += channel;
  Address address;
  if (text.size() >= sizeof address.name.sun_path) return {};
  address.name.sun_family = AF_UNIX;
  std::copy(text.begin(), text.end(), address.name.sun_path + 1);
  address.size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + text.size());
  return address;
}

int make_socket() {
  return socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
}

// Cuts the next string from the array. The strings have no escapes.
std::optional<std::string_view> next_string(std::string_view& json) {
  const auto begin = json.find('"');
  if (begin == std::string_view::npos) return {};
  json.remove_prefix(begin + 1);
  const auto end = json.find('"');
  if (end == std::string_view::npos) return {};
  const auto text = json.substr(0, end);
  json.remove_prefix(end + 1);
  return text;
}

}  // namespace

void send_messages(const std::string& file, std::string_view messages) {
  int from = -1;
  while (const auto channel = next_string(messages)) {
    const auto payload = next_string(messages);
    const auto to = address_of(file, *channel);
    if (!payload || !to) continue;
    if (from < 0) from = make_socket();
    if (from < 0) return;
    // Fails if nobody listens, or if the receiver has too many unread messages.
    static_cast<void>(
        sendto(from, payload->data(), payload->size(), MSG_DONTWAIT | MSG_NOSIGNAL, to->get(), to->size));
  }
  if (from >= 0) ::close(from);
}

bool Inbox::open(uv_loop_t* loop, const std::string& file) {
  const auto address = address_of(file, channel_);
  if (!address) return false;
  socket_ = make_socket();
  if (socket_ < 0) return false;
  if (bind(socket_, address->get(), address->size) != 0 || uv_poll_init(loop, &poll_, socket_) != 0) {
    ::close(std::exchange(socket_, -1));
    return false;
  }
  open_ = true;
  poll_.data = this;
  uv_poll_start(&poll_, UV_READABLE,
                [](uv_poll_t* poll, int, int) { static_cast<Inbox*>(poll->data)->receive(); });
  return true;
}

void Inbox::receive() {
  std::array<char, kMaxMessage> buffer;
  for (int i = 0; i < kMaxAtOnce && open_; ++i) {
    // With MSG_TRUNC, this is the length of the message, even if it is longer than the buffer.
    const ssize_t size = recv(socket_, buffer.data(), buffer.size(), MSG_DONTWAIT | MSG_TRUNC);
    if (size < 0) return;
    if (size == 0 || static_cast<std::size_t>(size) > buffer.size() || is_too_many()) continue;
    heard_(channel_, {buffer.data(), static_cast<std::size_t>(size)});
  }
}

bool Inbox::is_too_many() {
  const std::uint64_t second = uv_hrtime() / 1'000'000'000;
  if (std::exchange(second_, second) != second) count_ = 0;
  return ++count_ > kMaxPerSecond;
}

void Inbox::close(std::function<void()> closed) {
  open_ = false;
  closed_ = std::move(closed);
  uv_close(reinterpret_cast<uv_handle_t*>(&poll_), [](uv_handle_t* handle) {
    const auto last = std::move(static_cast<Inbox*>(handle->data)->closed_);
    last();  // it may destroy this object
  });
  ::close(std::exchange(socket_, -1));
}

}  // namespace redlock::sqlite
