#include "lock/net/redis/former_master_query.h"

#include "lock/net/redis/slot.h"
#include "lock/os/clocks.h"

#include "lock/net/discovery/begin_login.h"

namespace redlock::net {
namespace {

// While a node settles, every extension verifies it.
constexpr core::Millis kBetweenQueries{250};

}  // namespace

FormerMasterQuery::FormerMasterQuery(HostContext& shared, const Slot* slot)
    : shared_(shared),
      slot_(slot),
      stream_(shared, {.moved = [] {},
                       .opened = [this] { ask(); },
                       .received = [this] { on_received(); },
                       .failed = [](const StreamError&) {}}) {}

// The password goes only to an address that the Sentinels or the cluster have named, never to one from a
// reply to INFO.
void FormerMasterQuery::complete(core::Verification& found, const Connection& master) {
  if (!former_.complete(found, {master.address().host, master.address().port})) return;
  const core::Micros now = os::transport_clock();
  if (!master.is_up() || stream_.is_open() || now < next_at_) return;
  next_at_ = now + kBetweenQueries;
  credentials_ = master.credentials();
  server_ = master.address();
  server_.host = former_.address().host;
  server_.port = former_.address().port;
  stream_.open(server_, now + shared_.connect_timeout, shared_.connect_timeout);
}

void FormerMasterQuery::check_timers() {
  if (stream_.is_open()) stream_.expire(os::transport_clock());
}

void FormerMasterQuery::ask() {
  auto commands = begin_login(shared_, server_, credentials_.get(), handshake_.emplace(server_));
  if (!commands) return close();
  step_ = Handshake::Step::more;
  redis::append_command(*commands, {"INFO", "replication"});
  stream_.write(*commands);
}

void FormerMasterQuery::on_received() {
  for (redis::Value reply; stream_.next(reply) == redis::Decoder::Status::value;) {
    if (step_ == Handshake::Step::ready) {
      const core::ServerId run_id = redis::parse_server_id(handshake_->identity().run_id);
      former_.on_answer(slot_ != nullptr ? slot_->watch.node_id(run_id) : run_id, reply.text);
    }
    if (step_ != Handshake::Step::more) return close();
    step_ = handshake_->on_value(reply);
  }
}

}  // namespace redlock::net
