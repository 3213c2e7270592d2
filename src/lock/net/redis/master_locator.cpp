#include "lock/net/redis/master_locator.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "lock/net/redis/slot.h"
#include "lock/os/clocks.h"

namespace redlock::net {

using client::MasterSearch;
using core::Micros;
using core::ReplyKind;

namespace {

constexpr auto kNobodyKnows = "the Sentinels determined no master: ";

MasterSearch::Source source_of(const NodeUrl& url, const Slot* slot) {
  using Source = MasterSearch::Source;
  if (slot != nullptr) return Source::cluster;
  return url.transport == NodeUrl::Transport::sentinel ? Source::sentinels : Source::url;
}

}  // namespace

MasterLocator::MasterLocator(HostContext& shared, const NodeUrl& url, Slot* slot, NodeLog& log, Events events)
    : shared_(shared),
      url_(url),
      address_(url),
      log_(log),
      events_(std::move(events)),
      search_(source_of(url, slot), {shared.connect_timeout, shared.ask_again}),
      query_(shared, url, events_.moved),
      address_query_(shared, url_, events_.moved),
      slot_(slot) {}

// Ask the Sentinels before each attempt: the master may have moved even if the last attempt reached it.
void MasterLocator::locate(Done done) {
  if (slot_ != nullptr) return locate_owner(std::move(done));
  if (!has_sentinels()) return done(std::nullopt);
  address_.host.clear();
  poll(os::transport_clock(), [this, done = std::move(done)](const SentinelAnswer& found, bool) {
    if (!found.master) {
      const bool definite = found.cause == Cause::authentication || found.cause == Cause::permission;
      const auto kind = definite ? ReplyKind::failed : ReplyKind::unknown;
      return done(Failure({kind, found.cause, core::kNoTimeLeft}, found.error, kNobodyKnows + found.error));
    }
    address_.transport = NodeUrl::Transport::tcp;
    address_.host = found.master->host;
    address_.port = found.master->port;
    done(std::nullopt);
  });
}

void MasterLocator::poll(Micros now, std::function<void(const SentinelAnswer&, bool is_replaced)> done) {
  const MasterSearch::Poll next = search_.begin_poll(now);
  auto ended = [this, done = std::move(done)](const SentinelAnswer& found) {
    done(found, search_.on_polled(found.choice(), found.cause == Cause::connecting, os::transport_clock()));
  };
  using enum SentinelQuery::Wait;
  query_.require_majority(next.needs_majority);
  query_.ask(next.limit, std::move(ended), next.awaits_all ? full : brief);
}

// If no Sentinel answers, the connection stays.
void MasterLocator::poll_again(Micros now) {
  poll(now, [this](const SentinelAnswer& found, bool is_replaced) {
    log_.warn_once(found.master ? "" : kNobodyKnows + found.error + "; keeping the current connection");
    if (!is_replaced) return events_.moved();
    events_.leave(
        {unknown(Cause::not_connected), "the Sentinels report a new master, " + found.master->label()});
  });
}

std::string MasterLocator::named() const {
  if (search_.source() == MasterSearch::Source::url || address_.host.empty()) return {};
  return NodeUrl::Endpoint{address_.host, address_.port}.label();
}

void MasterLocator::connected(core::ServerId run_id) {
  search_.connected(run_id, os::transport_clock());
  events_.moved();
}

void MasterLocator::on_verified(const core::Verification& found) {
  search_.on_verified(found);
  decide_soon();
}

Pipeline::OnReply MasterLocator::watched(Pipeline::OnReply on_reply) {
  return [this, on_reply = std::move(on_reply)](const client::RequestTag& tag, const core::Reply& reply,
                                                std::string_view text) {
    search_.on_reply(reply.cause);
    decide_soon();
    if (reply.cause == Cause::no_owner && slot_ != nullptr) doubt_owner();
    on_reply(tag, reply, text);
  };
}

Pipeline::OnCheck MasterLocator::watched(Pipeline::OnCheck on_check) {
  if (slot_ != nullptr || !on_check) return on_check;
  return [this, on_check = std::move(on_check)](const core::Reading& reading) {
    search_.on_check(reading);
    decide_soon();
    on_check(reading);
  };
}

void MasterLocator::on_replica() {
  search_.on_replica();
  decide_soon();
}

void MasterLocator::on_address_checked(const Handshake* handshake) {
  search_.on_address_answer(handshake != nullptr
                                ? std::optional(redis::parse_server_id(handshake->identity().run_id))
                                : std::nullopt);
  decide_soon();
}

void MasterLocator::decide_soon() {
  if (search_.has_findings()) shared_.iteration_end->request();
}

void MasterLocator::end_iteration() {
  if (slot_ != nullptr && (locating_ || !slot_->watch.is_unrivalled(member_)))
    follow_owner(os::transport_clock());
  if (!search_.has_findings()) return;
  const Micros now = os::transport_clock();
  switch (search_.decide(now)) {
    case MasterSearch::Step::stay:
      return events_.moved();
    case MasterSearch::Step::ask_address:
      return address_query_.ask({address_, ServerQuery::Topic::master, now + 2 * shared_.connect_timeout},
                                std::bind_front(&MasterLocator::on_address_checked, this));
    case MasterSearch::Step::leave_replica:
      return leave(Cause::read_only, "the server is now a replica");
    case MasterSearch::Step::leave_master:
      return leave(Cause::misconfigured, "the server refuses writes or lacks its replicas");
  }
}

void MasterLocator::leave(Cause cause, const char* why) {
  events_.leave({{ReplyKind::failed, cause, core::kNoTimeLeft}, why, search_.is_repeated() ? "" : why});
}

std::optional<Micros> MasterLocator::deadline() const {
  if (slot_ != nullptr)
    return locating_ ? std::min(slot_->survey.due(), locating_until_) : slot_->survey.due();
  if (query_.is_asking()) return query_.deadline();
  if (address_query_.is_asking()) return address_query_.deadline();
  return search_.next_poll();
}

void MasterLocator::expire(Micros now) {
  if (slot_ != nullptr)
    slot_->survey.expire(now);
  else if (query_.is_asking())
    query_.expire(now);
  else if (address_query_.is_asking())
    address_query_.expire(now);
  else if (now >= search_.next_poll().value_or(Micros::max()))
    poll_again(now);
}

void MasterLocator::cancel() {
  search_.disconnected();
  locating_ = nullptr;
  query_.cancel();
  address_query_.cancel();
}

// ---- the owner of a hash slot

void MasterLocator::locate_owner(Done done) {
  address_.host.clear();
  locating_ = std::move(done);
  const core::Micros now = os::transport_clock();
  // Only answers from now on show where the owner is: a stranger may have taken over its address.
  locating_since_ = now;
  // A first search connects twice: to a member, and then to the masters that it names.
  locating_until_ = now + 2 * shared_.connect_timeout;
  slot_->survey.hurry();
  slot_->survey.expire(now);
  follow_owner(now);
  events_.moved();
}

// Returns nothing if the owner is unknown, or is the server that we are connected to.
std::optional<NodeUrl::Endpoint> MasterLocator::new_owner() {
  if (slot_->survey.trusts_any_member()) {
    const auto address = slot_->survey.reported_owner(slot_->number, locating_since_);
    return address != NodeUrl::Endpoint{address_.host, address_.port} ? address : std::nullopt;
  }
  const auto owner = slot_->watch.owner(os::read_clocks());
  if (!owner || (!locating_ && *owner == member_)) return std::nullopt;
  auto address = slot_->survey.address_of(*owner, locating_since_);
  if (address && !search_.is_connected()) member_ = *owner;
  return address;
}

void MasterLocator::follow_owner(core::Micros now) {
  if (!locating_ && !search_.is_connected()) return;
  ClusterSurvey& survey = slot_->survey;
  // The time that the witnesses wait for a credentials provider does not count.
  const bool delayed = locating_ && !survey.delay().empty();
  if (std::exchange(was_delayed_, delayed) || delayed) locating_until_ = now + 2 * shared_.connect_timeout;
  const auto address = survey.is_usable() ? new_owner() : std::nullopt;
  if (search_.is_connected()) {
    if (address) events_.leave({unknown(Cause::no_owner), "the slot has moved to " + address->label()});
  } else if (address) {
    address_.host = address->host;
    address_.port = address->port;
    std::exchange(locating_, nullptr)(std::nullopt);
  } else if (now >= locating_until_ ||
             (survey.is_complete() && survey.due() > now + std::chrono::seconds(1))) {
    Failure failure = survey.failure(slot_->number);
    // Members that have yet to answer may still name the owner, so calls must go on waiting (L10).
    Cause& cause = failure.reply.cause;
    if ((cause == Cause::no_owner || cause == Cause::not_connected) && survey.has_late_witness())
      cause = Cause::connecting;
    std::exchange(locating_, nullptr)(std::move(failure));
  }
}

bool MasterLocator::confirm_member(core::ServerId member) {
  if (slot_ == nullptr || slot_->survey.trusts_any_member()) return true;
  member == member_ ? slot_->watch.connected(member) : doubt_owner();
  return member == member_;
}

void MasterLocator::doubt_owner() {
  slot_->survey.hurry();
  events_.moved();
}

}  // namespace redlock::net
