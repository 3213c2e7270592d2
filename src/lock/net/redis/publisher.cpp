#include "lock/net/redis/publisher.h"

#include "lock/core/guard/guard.h"

namespace redlock::net {
namespace {

constexpr std::size_t kMaxUnpublished = 4096;

Connection::Events ignored_events() {
  Connection::Events events;
  events.up = [](core::ServerId, const core::Verification*) {};
  return events;
}

}  // namespace

Publisher::Publisher(HostContext& shared, const Connection& main, ClusterSurvey* survey)
    : main_(main),
      slot_(survey != nullptr ? std::make_unique<Slot>(*survey, main.url().tag) : nullptr),
      connection_(shared, main.url(), ignored_events(), slot_.get()) {
  connection_.start();
}

// If the main connection is up, this one is about to be, so the message waits for it.
void Publisher::publish(std::string_view channel, std::string_view text) {
  connection_.await_next_attempt(main_.is_up());
  if (connection_.unanswered() >= kMaxUnpublished) return;
  std::string resp;
  redis::append_command(resp, {connection_.tag().publish_command(), connection_.tag().key(channel), text});
  connection_.raw(resp, 1, core::Guard::kVerifyEvery, [](const RawAnswer&) {});
}

void Publisher::follow_main() {
  if (!connection_.identity().same_server(main_.identity())) connection_.on_replica();
}

}  // namespace redlock::net
