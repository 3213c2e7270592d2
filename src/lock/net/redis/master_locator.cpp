#include "lock/net/redis/master_locator.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "lock/net/redis/slot.h"
#include "lock/os/clocks.h"

namespace redlock::net {

using core::Micros;
using core::ReplyKind;

namespace {

constexpr auto kNobodyKnows = "the Sentinels determined no master: ";

}  // namespace

MasterLocator::MasterLocator(HostContext& shared, const NodeUrl& url, Slot* slot, NodeLog& log, Events events)
    : shared_(shared),
      has_sentinels_(url.transport == NodeUrl::Transport::sentinel),
      url_(url),
      address_(url),
      slot_(slot),
      log_(log),
      events_(std::move(events)),
      query_(shared, url, events_.moved),
      address_query_(shared, url_, events_.moved) {}

// Ask the Sentinels before each attempt: the master may have moved even if the last attempt reached it.
void MasterLocator::locate(Done done) {
  if (slot_ != nullptr) return locate_owner(std::move(done));
  if (!has_sentinels()) return done(std::nullopt);
  address_.host.clear();
  asked_at_ = os::transport_clock();
  query([this, done = std::move(done)](SentinelAnswer found) {
    if (!found.master) {
      const bool definite = found.cause == Cause::authentication || found.cause == Cause::permission;
      const auto kind = definite ? ReplyKind::failed : ReplyKind::unknown;
      return done(Failure({kind, found.cause, core::kNoTimeLeft}, found.error, kNobodyKnows + found.error));
    }
    address_.transport = NodeUrl::Transport::tcp;
    chosen_ = redis::ChosenMaster(*found.choice());
    is_unproven_ = true;
    address_.host = found.master->host;
    address_.port = found.master->port;
    done(std::nullopt);
  });
}

// After timeouts, the limit cycles through up to eight times the connect timeout, as in reconnect.h. It stays
// there while the Sentinels are slow.
void MasterLocator::query(SentinelQuery::Done done) {
  const Micros limit = Micros{shared_.connect_timeout} * (1 << timeouts_);
  auto ended = [this, done = std::move(done)](SentinelAnswer found) {
    if (found.cause == Cause::connecting && !found.master) timeouts_ = (timeouts_ + 1) % 4;
    if (found.master && os::transport_clock() - asked_at_ < shared_.connect_timeout) timeouts_ = 0;
    done(std::move(found));
  };
  // A single quick answer may be stale. It must not end a connection, nor cause one failure after another.
  using enum SentinelQuery::Wait;
  query_.ask(asked_at_ + limit, std::move(ended), connected_ || is_unproven_ ? full : brief);
}

std::string MasterLocator::named() const {
  if (is_in_url() || address_.host.empty()) return {};
  return NodeUrl::Endpoint{address_.host, address_.port}.label();
}

bool MasterLocator::must_locate_again(const core::Verification& found) {
  core::Verification named = found;
  named.naming = naming();
  if (!named.may_be_stranger() || query_.requires_majority()) return false;
  query_.require_majority(true);
  return true;
}

void MasterLocator::connected(core::ServerId run_id) {
  connected_ = true;
  run_id_ = run_id;
  chosen_.connected(run_id);
  if (is_in_url()) return role_.connected(os::transport_clock());
  is_unproven_ = false;
  ask_at_ = asked_at_ + shared_.ask_again;
  events_.moved();
}

void MasterLocator::on_verified(const core::Verification& found) {
  const core::Reading& reading = found.reading;
  if (reading.failed != Cause::none || !reading.master) return;
  chosen_.on_verified(found);
  query_.require_majority(reading.mark_state == core::MarkState::missing);
  if (chosen_.is_useless()) on_refusing_master();
}

Pipeline::OnReply MasterLocator::watched(Pipeline::OnReply on_reply) {
  return [this, on_reply = std::move(on_reply)](const client::RequestTag& tag, const core::Reply& reply,
                                                std::string_view text) {
    if (client::RoleWatch::suggests_failover(reply.cause))
      reply.cause == Cause::misconfigured ? on_refusing_master() : on_replica();
    if (reply.cause == Cause::no_owner && slot_ != nullptr) doubt_owner();
    on_reply(tag, reply, text);
  };
}

Pipeline::OnCheck MasterLocator::watched(Pipeline::OnCheck on_check) {
  if (slot_ != nullptr || !on_check) return on_check;
  return [this, on_check = std::move(on_check)](const core::Reading& reading) {
    if (reading.failed == Cause::none && !reading.master) on_replica();
    on_check(reading);
  };
}

void MasterLocator::on_replica() {
  if (connected_ && (!is_in_url() || role_.must_reconnect(os::transport_clock())))
    leave_soon(Cause::read_only);
}

// Such a master is left only once the Sentinels name another one, or the address leads to another one.
void MasterLocator::on_refusing_master() {
  if (!is_in_url()) return ask_soon();
  const Micros now = os::transport_clock();
  if (!connected_ || address_query_.is_asking() || !role_.must_query(now)) return;
  if (run_id_.known()) {
    address_query_.ask({address_, ServerQuery::Topic::master, now + 2 * shared_.connect_timeout},
                       std::bind_front(&MasterLocator::on_address_checked, this));
  } else if (role_.has_refused_for_long(now)) {
    leave_soon(Cause::misconfigured);
  }
}

void MasterLocator::on_address_checked(const Handshake* handshake) {
  if (handshake != nullptr && redis::parse_server_id(handshake->identity().run_id) != run_id_)
    leave_soon(Cause::misconfigured);
}

void MasterLocator::leave_soon(Cause cause) {
  refusal_ = cause;
  shared_.iteration_end->request();
}

void MasterLocator::end_iteration() {
  if (slot_ != nullptr && (locating_ || !slot_->watch.is_unrivalled(member_)))
    follow_owner(os::transport_clock());
  const Cause refusal = std::exchange(refusal_, Cause::none);
  if (refusal == Cause::none) return;
  const bool is_master = refusal == Cause::misconfigured;
  const char* const why = is_master ? "the server refuses writes" : "the server is now a replica";
  events_.leave({{ReplyKind::failed, is_master ? refusal : Cause::read_only, core::kNoTimeLeft},
                 why,
                 role_.is_repeated() ? "" : why});
}

std::optional<Micros> MasterLocator::deadline() const {
  if (slot_ != nullptr) return locating_ ? std::min(slot_->survey.due(), ask_at_) : slot_->survey.due();
  if (query_.is_asking()) return query_.deadline();
  if (address_query_.is_asking()) return address_query_.deadline();
  return connected_ && has_sentinels() ? std::optional(ask_at_) : std::nullopt;
}

void MasterLocator::expire(Micros now) {
  if (slot_ != nullptr)
    slot_->survey.expire(now);
  else if (query_.is_asking())
    query_.expire(now);
  else if (address_query_.is_asking())
    address_query_.expire(now);
  else if (connected_ && has_sentinels() && now >= ask_at_)
    ask_again(now);
}

// Asks the Sentinels while the node is connected. If none answers, the connection stays.
void MasterLocator::ask_again(Micros now) {
  asked_at_ = now;
  ask_at_ = now + shared_.ask_again;
  query([this](const SentinelAnswer& found) {
    log_.warn_once(found.master ? "" : kNobodyKnows + found.error + "; keeping the current connection");
    if (!chosen_.is_replaced_by(found.choice())) return events_.moved();
    events_.leave(
        {unknown(Cause::not_connected), "the Sentinels report a new master, " + found.master->label()});
  });
}

// Asks the Sentinels soon whether the master has changed. Many replies of the node may call this function, so
// the Sentinels are asked at most once a second.
void MasterLocator::ask_soon() {
  if (!connected_) return;
  ask_at_ = std::min(ask_at_, asked_at_ + std::chrono::seconds(1));
  if (!query_.is_asking()) events_.moved();
}

void MasterLocator::cancel() {
  connected_ = false;
  refusal_ = Cause::none;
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
  asked_at_ = now;
  // A first search connects twice: to a member, and then to the masters that it names.
  ask_at_ = now + 2 * shared_.connect_timeout;
  slot_->survey.hurry();
  slot_->survey.expire(now);
  follow_owner(now);
  events_.moved();
}

// Returns nothing if the owner is unknown, or is the server that we are connected to.
std::optional<NodeUrl::Endpoint> MasterLocator::new_owner() {
  if (slot_->survey.trusts_any_member()) {
    const auto address = slot_->survey.reported_owner(slot_->number, asked_at_);
    return address != NodeUrl::Endpoint{address_.host, address_.port} ? address : std::nullopt;
  }
  const auto owner = slot_->watch.owner(os::read_clocks());
  if (!owner || (!locating_ && *owner == member_)) return std::nullopt;
  auto address = slot_->survey.address_of(*owner, asked_at_);
  if (address && !connected_) member_ = *owner;
  return address;
}

void MasterLocator::follow_owner(core::Micros now) {
  if (!locating_ && !connected_) return;
  ClusterSurvey& survey = slot_->survey;
  // The time that the witnesses wait for a credentials provider does not count.
  const bool delayed = locating_ && !survey.delay().empty();
  if (std::exchange(was_delayed_, delayed) || delayed) ask_at_ = now + 2 * shared_.connect_timeout;
  const auto address = survey.is_usable() ? new_owner() : std::nullopt;
  if (connected_) {
    if (address) events_.leave({unknown(Cause::no_owner), "the slot has moved to " + address->label()});
  } else if (address) {
    address_.host = address->host;
    address_.port = address->port;
    std::exchange(locating_, nullptr)(std::nullopt);
  } else if (now >= ask_at_ || (survey.is_complete() && survey.due() > now + std::chrono::seconds(1))) {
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
