#include "agent/keeper/jobs/lock.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "agent/keeper/jobs/repair_job.h"
#include "lock/core/messages/holder_note.h"

namespace redlock::keeper {
namespace {

// The most memory for remembered writes (LastWrite). Further locks are not remembered. Changing them takes
// more rounds.
constexpr std::size_t kMaxKnownBytes = 96U << 20U;
constexpr std::size_t kBytesOfALock = 1536;
constexpr Micros kFirstRepair{5'000};
constexpr Micros kSeldomRepair{1'000'000};

}  // namespace

Lock::Lock(LockContext& context, std::string name)
    : context_(context), name_(std::move(name)), alarm_(context.nodes) {}

Lock::~Lock() {
  known.reset();
  count();
}

void Lock::add(std::shared_ptr<Job> job) {
  jobs_.push_back(std::move(job));
  if (jobs_.size() == 1) begin_next();
}

void Lock::begin_next() {
  const auto job = jobs_.front();
  job->begin();
}

void Lock::on_job_ended() {
  jobs_.pop_front();
  if (jobs_.empty()) return plan();
  nodes().later([self = shared_from_this()] { self->begin_next(); });
}

bool Lock::leads(Token token) const {
  return knows(token) && !core::passed(known->valid_until, nodes().now());
}

void Lock::forget() {
  known.reset();
  next_repair_.reset();
}

// ---- requests

SharedRound Lock::request(core::ValueRequest::Step step, Token token, core::Version version) const {
  auto round = std::make_shared<Round>(
      Round{nodes().config().prefix + name_, {.token = token, .step = step, .version = version}});
  round->t0 = nodes().now();
  return round;
}

SharedRound Lock::write(Token token, core::Version version, const Value& value, Millis key_ttl) const {
  SharedRound round = request(core::ValueRequest::Step::write, token, version);
  key_ttl = std::min(key_ttl, nodes().config().max_ttl);
  round->request.ttl = value.full_ttl(key_ttl);
  if (value.rest != Millis{0}) round->request.rest = round->request.ttl - key_ttl;
  round->texts.body = body_of(value);
  const std::string& holder = value.holder.empty() ? nodes().config().holder : value.holder;
  if (value.kind == Value::Kind::lease)
    round->texts.note = core::holder_text(holder, value.since, value.text);
  if (value.kind == Value::Kind::stored)
    round->texts.note =
        core::holder_text(holder, value.since, value.rest == kEndless ? core::kWithoutEnd : "",
                          context_.noted_value(value.text));
  return round;
}

SharedRound Lock::write_known() {
  const auto ttl = std::chrono::ceil<Millis>(core::remaining(known->key_end, nodes().now()));
  SharedRound round = write(known->token, known->version, known->value, ttl);
  round->request.shortens = known->shortens;
  round->request.unconfirmed = !known->confirmed && nodes().config().guard.on;
  round->watch = [weak = weak_from_this()](const Round& answered, Node node) {
    if (const auto self = weak.lock()) self->on_written(answered, node);
  };
  return round;
}

// A missing key may be set only until Job::kQuickRead before the existing keys expire. Otherwise a quick read
// could reach one node before its key is set and another after its key has expired, and report the lock as
// free (read_job.cpp).
Nodes::Setting Lock::healing() const {
  return {known->free | known->blocked, known->valid_until - Job::kQuickRead};
}

void Lock::on_written(const Round& round, Node node) {
  const NodeAnswer& answer = round.at(node);
  if (!known || known->token != round.request.token || !answer.reply.final()) return;
  if (answer.reply.kind == core::ReplyKind::unknown && !answer.reply.never_sent()) known->stray = true;
  if (known->version != std::max(round.request.version, kSeen)) return;
  known->free.remove(node);
  if (!round.owned_by({}).has(node)) known->blocked.remove(node);
  // A node should have the key before it votes again, since a rolling restart empties the next one right
  // then.
  const bool settles = round.settling.has(node);
  if (answer.reply.kind == core::ReplyKind::granted && (settles || round.counted.has(node)))
    return known->lacking.remove(node);
  known->lacking.add(node);
  const auto& record = answer.found.record;
  const bool was_deleted = record && record->outlasts_key(std::chrono::floor<Millis>(answer.reply.node_time));
  const bool is_outdated = round.version_at(node) > known->version;
  const bool is_missing =
      round.owned_by({}).has(node) || (settles && answer.reply.kind == core::ReplyKind::missing);
  if (is_missing && !is_outdated && !was_deleted) known->free.add(node);
  if (known->free.has(node) && std::exchange(is_probing_, false)) next_repair_ = nodes().now();
  if ((round.counted - round.owned_by({}) - round.owned_by(known->token)).has(node)) known->blocked.add(node);
  if (jobs_.empty()) plan();
}

// ---- between the jobs

void Lock::count() {
  context_.known_bytes -= bytes_;
  bytes_ = known ? kBytesOfALock + name_.size() + known->value.text.size() : 0;
  context_.known_bytes += bytes_;
}

void Lock::plan() {
  if (bytes_ == 0 && context_.known_bytes > kMaxKnownBytes) forget();
  count();
  if (!known) {
    alarm_.clear();
    if (jobs_.empty()) context_.idle(name_);
    return;
  }
  const Instant now = nodes().now();
  if (known->lacking.empty() || !leads(known->token)) {
    next_repair_.reset();
  } else if (!next_repair_) {
    next_repair_ = now + std::min(kFirstRepair * (1 << std::min(known->repairs, 8)), kSeldomRepair);
  }
  Instant next = known->valid_until;
  if (next_repair_) next = core::sooner(next, *next_repair_, now);
  alarm_.set(next, [this] { care(); });
}

void Lock::care() {
  if (!jobs_.empty()) return;  // plan() runs when the last job ends
  const auto self = shared_from_this();
  if (known && !leads(known->token)) forget();
  if (next_repair_ && core::passed(*next_repair_, nodes().now())) {
    next_repair_.reset();
    ++known->repairs;
    is_probing_ = known->free.empty() && known->confirmed;
    if (!is_probing_) return add(std::make_shared<RepairJob>(*this, RepairJob::Aim::repeat, known->token));
    // The lacking nodes are down or settling, or another token has the key there. Repeat the write only to
    // them, to learn whether that has changed.
    nodes().ask(write_known(), std::exchange(known->lacking, {}));
  }
  plan();
}

}  // namespace redlock::keeper
