// Runs a section: takes a lock, works under it, and releases it (section.h). The log never claims the lock
// for longer than the section really held it. The claim begins when the grant is in the file, and ends before
// release() is called. So if chaos_judge finds two holders at once, there really were two.
#include "section.h"

#include <algorithm>
#include <condition_variable>
#include <cstdio>
#include <cstdlib>
#include <mutex>
#include <thread>
#include <utility>

namespace redlock::chaos {
namespace {

using std::chrono::microseconds;

// Exit code of a planned crash, so that the chaos run can tell it from others.
constexpr int kCrashed = 42;
constexpr int kAdapterGone = 70;
// Validity is counted in whole milliseconds. So if it is read twice, the computed ends may differ by a
// millisecond although the lease was not extended.
constexpr Us kSameEnd = 1500;
// About as long as a hot lock takes to go round the workers of a chaos run.
constexpr milliseconds kMaxImpatientWait{200};

Us us(milliseconds span) {
  return microseconds(span).count();
}

void sleep_us(Us span) {
  if (span > 0) std::this_thread::sleep_for(microseconds(span));
}

// Cancels the call after this time.
auto acquire_for(Locks& locks, Wanted wanted, milliseconds limit) {
  std::stop_source cancel;
  wanted.stop = cancel.get_token();
  const std::jthread timer([&](const std::stop_token& answered) {
    std::mutex mutex;
    std::unique_lock lock(mutex);
    std::condition_variable_any().wait_for(lock, answered, limit, [] { return false; });
    cancel.request_stop();
  });
  return locks.acquire(wanted);
}

}  // namespace

Chooser::Chooser(const Workload& workload, std::string thread, std::uint64_t salt)
    : workload_(workload),
      own_name_("own-" + std::move(thread)),
      random_(workload.seed * 0x9E3779B97F4A7C15U + salt) {}

bool Chooser::chance(double percent) {
  return std::uniform_real_distribution<double>(0, 100)(random_) < percent;
}

Us Chooser::between(Us low, Us high) {
  return std::uniform_int_distribution<Us>(low, std::max(low, high))(random_);
}

Plan Chooser::next() {
  Plan plan;
  const Us ttl = us(workload_.ttl);
  const Us hold_max = us(workload_.hold_max);
  plan.wait = milliseconds{between(us(workload_.wait_max) / 5, us(workload_.wait_max)) / 1000};
  if (workload_.rate > 0) plan.wait = workload_.wait_max;
  if (chance(workload_.own_percent)) {
    plan.name = own_name_;
    plan.hold = between(0, hold_max / 20);
    return plan;
  }
  const auto last = static_cast<Us>(workload_.names.size()) - 1;
  const Us number = between(0, last);
  plan.name = workload_.names[static_cast<std::size_t>(number)];
  // All clients that share a lock must share it in the same way: as readers, or with permits. So locks with
  // an even number have readers, and the others have permits. A section with a share does not write.
  if (workload_.share_percent > 0 && chance(workload_.share_percent))
    plan.sharing = number % 2 == 0 ? Sharing::reader : Sharing::permit;
  if (chance(10)) plan.wait = milliseconds{0};
  plan.careless = chance(workload_.careless_percent);
  plan.crash = chance(workload_.crash_percent);
  plan.drop = chance(3);
  if (chance(workload_.long_percent)) {
    // Long sections test three cases. 0: without a watchdog, the lease ends during the section. 1: with a
    // watchdog, the section lasts longer than the ttl. 2 and 3: it lasts at least ttl/3, when the first
    // extension is due.
    const Us kind = between(0, 3);
    plan.watchdog = kind != 0;
    plan.hold = kind == 0 ? 2 * ttl : kind == 1 ? between(ttl, ttl * 3 / 2) : between(ttl / 3, ttl);
  } else {
    plan.hold = chance(30) ? between(0, hold_max) : between(0, hold_max / 20);
    plan.extend_by_hand = chance(3);
  }
  plan.redeliver = workload_.redeliver_percent > 0 && chance(workload_.redeliver_percent);
  choose_for_cohorts(plan);
  return plan;
}

void Chooser::choose_for_cohorts(Plan& plan) {
  plan.secret = chance(workload_.secret_percent);
  plan.reuse = !plan.secret && chance(workload_.reuse_percent);
  plan.release_again = chance(50);
  if (!chance(workload_.impatient_percent)) return;
  const milliseconds limit{between(1, kMaxImpatientWait.count())};
  if (chance(50)) {
    plan.cancel_after = limit;
  } else {
    plan.wait = limit;
  }
}

milliseconds Chooser::pause() {
  return milliseconds{between(1, 10)};
}

Us Chooser::arrival_gap() {
  return static_cast<Us>(std::exponential_distribution<double>(workload_.rate)(random_) * 1e6);
}

struct Worker::Section {
  Who who;
  std::unique_ptr<Held> held;
  Us promised = 0;
  std::string plain;  // who had written last to the plain register when the section began
  std::string fenced;
  bool has_read = false;
};

Worker::Worker(Locks& locks, EventLog& log, const Workload& workload,
               std::optional<RegisterAddress> registers, std::string thread, std::uint64_t salt,
               std::atomic<std::uint64_t>& ids)
    : locks_(locks),
      log_(log),
      workload_(workload),
      thread_(std::move(thread)),
      chooser_(workload, thread_, salt),
      ids_(ids) {
  if (registers) registers_.emplace(std::move(*registers));
}

// The adoption of a released lease must fail. If it succeeds, it is a section like any other, and repeats a
// fencing token. So chaos_judge finds it even if it overlaps no other section.
void Worker::run(const std::stop_token& stop) {
  while (!stop.stop_requested()) {
    if (workload_.rate > 0) await_arrival(stop);
    const Plan plan = chooser_.next();
    if (plan.redeliver) {
      deliver_twice(plan, stop);
    } else if (const auto former = section(plan, stop)) {
      section(plan, stop, former);
    }
  }
}

// Only the two adoptions are sections. The second begins with the first, or halfway through it. If both
// succeed, they repeat a fencing token.
void Worker::deliver_twice(const Plan& plan, const std::stop_token& stop) {
  const auto held =
      locks_.acquire({plan.name, workload_.ttl, plan.wait, true, workload_.fencing, plan.sharing, stop});
  const auto job = held ? (*held)->detach() : std::nullopt;
  if (!job) return std::this_thread::sleep_for(chooser_.pause());
  const std::jthread duplicate([&] {
    sleep_us(job->token.low % 2 == 0 ? 0 : plan.hold / 2);
    Worker(locks_.rival(), log_, workload_, std::nullopt, thread_, 0, ids_).section(plan, stop, job);
  });
  section(plan, stop, job);
}

// The idle threads of the process take turns to wait for the next arrival. So arrivals do not depend on
// completions, as long as one thread is idle.
void Worker::await_arrival(const std::stop_token& stop) {
  static std::mutex turn;
  const std::lock_guard lock(turn);
  if (!stop.stop_requested()) sleep_us(chooser_.arrival_gap());
}

std::optional<Detached> Worker::section(const Plan& plan, const std::stop_token& stop,
                                        const std::optional<Detached>& former) {
  Section section;
  section.who = {thread_, ids_.fetch_add(1) + 1, plan.name};
  Wanted wanted;
  wanted.name = plan.name;
  wanted.ttl = workload_.ttl;
  wanted.wait = plan.wait;
  wanted.watchdog = plan.watchdog;
  wanted.fencing = workload_.fencing;
  wanted.sharing = plan.sharing;
  wanted.stop = stop;
  wanted.former = former;
  wanted.release_again = plan.release_again;
  log_.waiting(section.who, us(workload_.ttl));
  auto held = plan.cancel_after ? acquire_for(locks_, wanted, *plan.cancel_after) : locks_.acquire(wanted);
  if (!held) {
    log_.failed(section.who, held.error());
    if (held.error() == kAdapterEnded) {
      std::fprintf(stderr, "chaos_worker: the adapter ended\n");
      log_.dying();
      std::_Exit(kAdapterGone);
    }
    if (!stop.stop_requested()) std::this_thread::sleep_for(chooser_.pause());
    return std::nullopt;
  }
  section.held = std::move(*held);
  section.promised = section.held->until().value_or(monotonic_us());
  log_.granted(section.who, plan.secret ? "" : section.held->token(), section.promised, section.held->fence(),
               plan.sharing);
  section.held->watch([this, who = section.who] { log_.lost(who); });

  read(section);
  hold(section, plan);
  const bool may_write = plan.sharing == Sharing::none;
  if (may_write && (plan.careless || section.held->until())) write(section);
  std::optional<Detached> reused;
  if (plan.reuse)
    reused = Detached{plan.name, section.held->whole_token(), workload_.ttl, section.held->fence()};
  // After any other result, the lease may really still exist on the nodes.
  return end(section, plan) ? reused : std::nullopt;
}

// Works under the lock until the planned end, or until the lease is lost. Checks the lease often, and logs
// each new end of validity.
void Worker::hold(Section& section, const Plan& plan) {
  const Us ttl = us(workload_.ttl);
  const Us began = monotonic_us();
  const Us until = began + plan.hold;
  const Us slice = std::clamp<Us>(ttl / 50, 1000, 20000);
  const bool by_hand_for_want_of_a_watchdog = plan.watchdog && !locks_.has_watchdog();
  bool extension_due = plan.extend_by_hand && locks_.can_extend();
  for (Us now = began; now < until; now = monotonic_us()) {
    sleep_us(std::min(slice, until - now));
    note_extension(section);
    const auto end = section.held->until();
    if (!end) return;
    const bool late =
        by_hand_for_want_of_a_watchdog && locks_.can_extend() && *end - monotonic_us() < ttl * 2 / 3;
    if (late || (extension_due && monotonic_us() - began >= plan.hold / 2)) {
      extension_due = false;
      section.held->extend();
      note_extension(section);
    }
  }
}

void Worker::note_extension(Section& section) {
  const auto end = section.held->until();
  if (!end || *end <= section.promised + kSameEnd) return;
  section.promised = *end;
  log_.extended(section.who, *end);
}

void Worker::read(Section& section) {
  if (!registers_) return;
  const auto plain = registers_->read(section.who.name);
  section.plain = plain.last;
  section.has_read = plain.outcome == Registers::Outcome::done;
  if (const auto fence = section.held->fence())
    section.fenced = registers_->read_fenced(section.who.name, *fence).last;
}

void Worker::write(Section& section) {
  if (!registers_ || !section.has_read) return;
  const std::string me = section.who.thread + ":" + std::to_string(section.who.id);
  const auto plain = registers_->write(section.who.name, me);
  if (plain.outcome == Registers::Outcome::done) {
    log_.wrote(section.who, "plain", true, plain.last, section.plain);
  } else {
    std::fprintf(stderr, "chaos_worker: the register does not answer: %s\n", plain.fault.c_str());
  }
  const auto fence = section.held->fence();
  if (!fence) return;
  const auto fenced = registers_->write_fenced(section.who.name, *fence, me);
  if (fenced.outcome == Registers::Outcome::unreachable) return;
  log_.wrote(section.who, "fenced", fenced.outcome == Registers::Outcome::done, fenced.last, section.fenced);
}

bool Worker::end(Section& section, const Plan& plan) {
  if (plan.crash) {
    log_.dying();
    std::_Exit(kCrashed);
  }
  log_.releasing(section.who);
  std::string result = "unknown";
  if (plan.drop) {
    section.held.reset();
  } else {
    result = section.held->release();
  }
  log_.released(section.who, result);
  return result == "released";
}

}  // namespace redlock::chaos
