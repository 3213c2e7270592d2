#include "agent/keeper/nodes/replay_log.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <vector>

#include "agent/keeper/state/drift.h"
#include "lock/core/guard/guard_facts.h"

namespace redlock::keeper {
namespace {

constexpr Micros kReplayInterval{500'000};
constexpr std::size_t kBytesOfAnEntry = 384;

// The first write of an acquisition may lack the full TTL. No client relies on it then.
bool concerns_a_long_lock(const core::ValueRequest& request) {
  const bool is_preliminary = request.step == core::ValueRequest::Step::write && request.version <= kSeen &&
                              request.rest == Millis{0};
  return request.listing != core::ValueRequest::Listing::none && !is_preliminary;
}

}  // namespace

// ---- the entries

std::size_t ReplayLog::Entry::bytes() const {
  return kBytesOfAnEntry + key.size() + texts.body.size() + texts.note.size();
}

// The node had no release of the token when it answered this round. A later release stops a replay only for a
// limited time: for max_ttl by its tombstone, or until the record's `key_end` if it has only deleted the key.
void ReplayLog::Entry::allow_keys_after(const Round& round) {
  const Millis time = without_drift(request.rest > Millis{0} ? request.ttl - request.rest : request.max_ttl);
  request.sets_until = std::chrono::floor<Millis>(round.at(node).reply.node_time) + time;
  // By then, every ordinary lock whose release was lost has expired.
  const Instant latest = sent + core::max_key_lifetime(request.max_ttl) + 4 * kReplayInterval;
  end = core::sooner(round.t0 + time, latest, round.t0);
}

// Whether its client may rely on the lock for longer than the quarantine is sure to last.
bool ReplayLog::Entry::needs_its_key(Instant now) const {
  const auto value = read_body(texts.body);
  return value && value->left(request.ttl - request.rest) > request.max_ttl &&
         !core::passed(sent + request.ttl, now);
}

// Whether the lock that this read has found in the way has ended, although its key remains.
bool ReplayLog::Entry::may_displace(const core::ValueRecord& record, const Round& read) const {
  const core::Reply& reply = read.at(node).reply;
  const auto own = read_body(texts.body);
  const auto other = read_body(record.body);
  // A lease is renewed without its record, and that counts as a vote.
  if (!own || !other || other->kind != Value::Kind::stored) return false;
  const Millis age = std::chrono::floor<Millis>(core::elapsed(sent, read.t0));
  // If a client reuses its value, it has extended that key instead of its own.
  const bool is_as_good = other->text == own->text && reply.time_left >= request.ttl - age;
  if (is_as_good) return false;
  if (std::chrono::floor<Millis>(reply.node_time) - record.key_end > other->rest) return true;
  // Another agent may have ended our lock without a release, so that the other one is its successor.
  if (other->since > own->since) return false;
  // A settling node records a failed extension of an ordinary lock, if the key has been lengthened before.
  // And an acquisition that was withdrawn has never had the full TTL that its record states.
  return age > request.max_ttl && (!other->is_long() || record.version < kSeen);
}

ReplayLog::ReplayLog(Nodes& nodes) : nodes_(nodes), alarm_(nodes) {
  nodes_.granted = std::bind_front(&ReplayLog::record, this);
}

void ReplayLog::record(const Round& round, Node node) {
  const core::ValueRequest& request = round.request;
  if (!nodes_.failovers().replicated().has(node)) return;
  const auto earlier = positions_.find({request.token, node});
  // A release replaces its lock's entry even if the lock is no longer long, or the replay would restore the
  // lock.
  const bool ends_an_entry = earlier != positions_.end() && request.step == core::ValueRequest::Step::release;
  if (!concerns_a_long_lock(request) && !ends_an_entry) return;
  if (earlier != positions_.end()) {
    if ((*earlier->second)->request.version >= request.version) return;
    erase(earlier->second);
  }
  const auto entry = std::make_shared<Entry>(Entry{node, round.key, request, round.texts, round.t0});
  // The successor may still have the lock in its index.
  if (ends_an_entry) entry->request.listing = core::ValueRequest::Listing::remove;
  entry->allow_keys_after(round);
  positions_[{request.token, node}] = entries_.insert(entries_.end(), entry);
  bytes_ += entry->bytes();
  while (bytes_ > kMaxBytes) erase(entries_.begin());
  if (!is_checking_) check_later();
}

ReplayLog::Position ReplayLog::erase(Position at) {
  Entry& entry = **at;
  entry.is_over = true;  // the batch may still have it
  bytes_ -= entry.bytes();
  positions_.erase({entry.request.token, entry.node});
  return entries_.erase(at);
}

// ---- replays

void ReplayLog::check_later() {
  is_checking_ = !entries_.empty();
  if (is_checking_) alarm_.set(nodes_.now() + kReplayInterval, [this] { check(); });
}

void ReplayLog::check() {
  const Instant now = nodes_.now();
  std::vector<RepairBatch::Task> tasks;  // the batch begins with the last, which is the newest
  for (auto at = entries_.begin(); at != entries_.end();) {
    const SharedEntry& entry = *at;
    if (entry->is_over || core::passed(entry->end, now)) {
      at = erase(at);
      continue;
    }
    if (nodes_.failovers().successors().empty()) break;
    if (is_due(*entry)) tasks.emplace_back(std::bind_front(&ReplayLog::replay, this, entry));
    ++at;
  }
  batch_.run(std::move(tasks), [this] { check_later(); });
}

bool ReplayLog::is_due(const Entry& entry) const {
  const client::FailoverHistory& failovers = nodes_.failovers();
  if (entry.is_over || core::passed(entry.end, nodes_.now())) return false;
  return (failovers.successors() & failovers.changed_since(entry.sent)).has(entry.node);
}

void ReplayLog::replay(const SharedEntry& entry, const RepairBatch::Done& done) {
  if (!is_due(*entry)) return nodes_.later(done);
  const Instant now = nodes_.now();
  core::ValueRequest request = entry->request;
  const Millis age = without_drift(std::chrono::floor<Millis>(core::elapsed(entry->sent, now)));
  // Even a write that has expired must refuse the earlier ones, which may last longer.
  request.ttl = std::max(request.ttl - age, Millis{1});
  request.sets_key = request.tombstone = true;
  request.shortens = request.shortens && request.rest == Millis{0};
  request.unconfirmed = false;
  request.hand_over = core::HandOver::nobody;
  ask(entry, request, std::bind_front(&ReplayLog::on_replayed, this, entry, done));
}

void ReplayLog::on_replayed(const SharedEntry& entry, const RepairBatch::Done& done, const Round& round) {
  const NodeAnswer& answer = round.at(entry->node);
  const auto found = core::read_found(answer.text);
  if (answer.reply.kind != core::ReplyKind::granted && !found) return done();
  const core::Version stored = found && found->record ? found->record->version : core::Version{};
  const bool is_release = entry->request.step == core::ValueRequest::Step::release;
  if (!found || is_release || stored >= entry->request.version) {
    entry->is_over = true;
  } else if (stored == core::Version{} && found->owner != Token{} &&
             answer.reply.node_time <= entry->request.sets_until) {
    entry->allow_keys_after(round);  // the key in the way may last longer than the entry would
    if (entry->needs_its_key(nodes_.now())) return displace(entry, found->owner, done);
  }
  done();
}

// The node refuses the release if it has settled, or if the owner's record has changed meanwhile.
void ReplayLog::displace(const SharedEntry& entry, Token owner, const RepairBatch::Done& done) {
  using Step = core::ValueRequest::Step;
  ask(entry, {.token = owner, .step = Step::read}, [=, this](const Round& read) {
    const auto found = core::read_found(read.at(entry->node).text);
    const bool is_in_the_way = !entry->is_over && found && found->owner == owner && found->record;
    if (!is_in_the_way || !entry->may_displace(*found->record, read)) return done();
    const core::ValueRequest release{.token = owner,
                                     .step = Step::release,
                                     .hand_over = core::HandOver::nobody,
                                     .version = found->record->version};
    ask(entry, release, [=, this](const Round& released) {
      released.at(entry->node).reply.kind == core::ReplyKind::granted ? replay(entry, done) : done();
    });
  });
}

void ReplayLog::ask(const SharedEntry& entry, const core::ValueRequest& request, Answered then) {
  const auto round =
      std::make_shared<Round>(Round{.key = entry->key, .request = request, .t0 = nodes_.now()});
  round->request.is_replay = true;
  if (request.token == entry->request.token) round->texts = entry->texts;
  round->watch = [then = std::move(then)](const Round& answered, Node /*node*/) {
    if (answered.open.empty()) then(answered);
  };
  nodes_.ask(round, NodeSet::of(entry->node));
}

}  // namespace redlock::keeper
