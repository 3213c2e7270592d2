// HELLO asks the server for RESP3, and SUBSCRIBE is sent only after the reply. A server without RESP3 would
// accept SUBSCRIBE, and then refuse all other requests on this connection.
#include "lock/net/redis/subscription.h"

#include <algorithm>
#include <utility>

#include "lock/core/base/assert.h"
#include "lock/os/clocks.h"
#include "lock/redis/cluster/tag.h"

namespace redlock::net {
namespace {

constexpr core::Millis kAskAgain{10000};
// Some proxies disconnect on HELLO or SUBSCRIBE, which also fails the requests for locks. After this many
// disconnects in a row, the client asks only every ten minutes.
constexpr int kMaxDisconnects = 3;
// A node sends at most one hand-over message for each request to enter the wait queue. It may send this many
// more before the client ends the connection. Without this limit, anybody who may publish on the node could
// flood the client.
constexpr std::int64_t kUnexpected = 1000;

std::string command(const std::vector<std::string_view>& args) {
  std::string resp;
  redis::append_command(resp, args);
  return resp;
}

// Some servers accept HELLO 3 and still reply in RESP2, so the reply is checked.
bool is_resp3(const redis::Value& hello) {
  for (std::size_t i = 0; i + 1 < hello.items.size(); i += 2)
    if (hello.items[i].text == "proto") return hello.items[i + 1].integer == 3;
  return false;
}

}  // namespace

void Subscription::want(core::Waiter waiter) {
  const std::string channel = redis::channel_of(waiter);
  REDLOCK_ASSERT(channel_.empty() || channel_ == channel);
  if (!channel_.empty()) return;
  channel_ = channel;
  waiter_ = waiter;
  ask();
}

void Subscription::want_notices(std::string channel, std::function<void(std::string_view)> heard) {
  channel_ = std::move(channel);
  notice_ = std::move(heard);
  ask();
}

// Switches the connection to RESP3, then subscribes.
void Subscription::ask() {
  if (!up_ || subscribed_ || asked_) return;
  asked_ = true;
  events_.ask(command({"HELLO", "3"}), kAskAgain, [this](const RawAnswer& answer) {
    if (answer.cause == Cause::none && is_resp3(answer.values.front())) return subscribe();
    on_refusal(answer, "RESP3 is unavailable");
  });
}

void Subscription::subscribe() {
  name_subscriber(waiter_);
  events_.ask(command({tag_.subscribe_command(), tag_.key(channel_)}), kAskAgain,
              [this](const RawAnswer& answer) {
                if (answer.cause != Cause::none || answer.values.front().type != redis::Value::Type::push)
                  return on_refusal(answer, "SUBSCRIBE is unavailable");
                asked_ = false;
                disconnects_ = 0;
                refusal_.clear();
                set(true);
              });
}

// Handles a refused or failed command, and plans the next try. If the connection has ended, on_up() of the
// next connection tries again.
void Subscription::on_refusal(const RawAnswer& answer, std::string_view what) {
  asked_ = false;
  name_subscriber(core::kNobody);
  if (!ask_again_at_) ask_again_at_ = os::transport_clock() + kAskAgain;
  const bool disconnects = answer.cause == Cause::disconnected && ++disconnects_ >= kMaxDisconnects;
  if (disconnects) ask_again_at_ = os::transport_clock() + 60 * kAskAgain;
  if (answer.cause != Cause::none && !disconnects) return;
  const redis::Value said = disconnects
                                ? redis::Value{redis::Value::Type::error, 0, "the server disconnects", {}}
                                : answer.values.front();
  if (redis::cause_of_error(said.text) == Cause::no_owner) {
    ask_again_at_ = os::transport_clock() + kAskAgain / 20;
    return;
  }
  const bool is_error = said.type == redis::Value::Type::error;
  const auto why =
      std::string(what) + " (" + (is_error ? redis::clean_text(said.text) : "unexpected reply") + ")";
  if (std::exchange(refusal_, why) == why || !events_.log) return;
  const char* const harm = notice_ ? ": cannot receive messages from other agents: "
                                   : ": hand-overs to waiting callers will be delayed: ";
  events_.log(LogLevel::warning, "node " + label_ + harm + why);
}

void Subscription::on_up() {
  up_ = true;
  hand_overs_left_ = std::max(hand_overs_left_, kUnexpected);
  if (!channel_.empty() && (disconnects_ < kMaxDisconnects || !ask_again_at_)) ask();
}

void Subscription::on_down() {
  up_ = false;
  set(false);
}

bool Subscription::on_push(const redis::Value& value) {
  const auto& items = value.items;
  if (items.size() != 3 || channel_.empty() || redis::without_tag(items[1].text) != channel_) return false;
  if (items[0].text == "sunsubscribe") {  // the slot has left this server, and may come back
    name_subscriber(core::kNobody);
    set(false);
    ask_again_at_ = os::transport_clock();
    return true;
  }
  if (items[0].text != "message" && items[0].text != "smessage") return false;
  if (notice_) {
    notice_(items[2].text);
    return true;
  }
  if (--hand_overs_left_ < 0) return false;
  on_hand_over(items[2].text);
  return true;
}

void Subscription::on_hand_over(std::string_view message) const {
  if (auto hand_over = redis::read_hand_over(message)) events_.hand_over(std::move(*hand_over));
}

void Subscription::name_subscriber(core::Waiter waiter) const {
  if (!notice_ && events_.subscriber) events_.subscriber(waiter);
}

void Subscription::end_iteration() {
  if (!ask_again_at_ || os::transport_clock() < *ask_again_at_) return;
  ask_again_at_.reset();
  ask();
}

void Subscription::set(bool subscribed) {
  if (std::exchange(subscribed_, subscribed) != subscribed && !notice_) events_.changed(subscribed);
}

}  // namespace redlock::net
