#include "cli/exporter/survey.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "cli/list/list_locks.h"
#include "redlock/name.h"
#include "redlock/prometheus.h"

namespace redlock::cli {

namespace {

using std::chrono::steady_clock;

// However many servers scrape the exporter, the nodes have this pause between two surveys.
constexpr std::chrono::seconds kPause{4};
// Prometheus gives up after 10 s.
constexpr std::chrono::seconds kMaxScrape{6};

KindSurvey& kind_of_lock(const std::string& name, std::map<std::string, KindSurvey>& kinds) {
  static const std::size_t kMaxKinds = prometheus::Options{}.max_kinds;
  std::string kind = printable(prometheus::kind_of(name));
  const bool known = kinds.contains(kind);
  if (kind.empty() || (!known && kinds.size() - kinds.count("other") >= kMaxKinds)) kind = "other";
  return kinds[kind];
}

void add(const HeldLocks& seen, std::map<std::string, KindSurvey>& kinds) {
  for (const HeldLock& lock : seen.locks) {
    KindSurvey& kind = kind_of_lock(lock.name, kinds);
    ++kind.held;
    kind.waiting += lock.waiting.value_or(0);
    if (lock.age) kind.oldest = std::max(kind.oldest, std::chrono::duration<double>(*lock.age));
  }
  for (const std::string& name : seen.faulty) ++kind_of_lock(name, kinds).faults;
}

}  // namespace

Surveyor::Surveyor(ClientOptions client, std::function<void(const std::string&)> warn)
    : client_(std::move(client)),
      warn_(std::move(warn)),
      worker_([this](const std::stop_token& stop) { run(stop); }) {}

Surveyor::~Surveyor() {
  stop();
}

void Surveyor::stop() {
  worker_.request_stop();
}

Survey Surveyor::latest() {
  std::unique_lock lock(mutex_);
  if (!looking_ && steady_clock::now() >= next_) {
    looking_ = true;
    began_ = steady_clock::now();
    changed_.notify_all();
  }
  changed_.wait_until(lock, worker_.get_stop_token(), began_ + kMaxScrape, [this] { return !looking_; });
  return survey_;
}

void Surveyor::run(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  while (changed_.wait(lock, stop, [this] { return looking_; }) && !stop.stop_requested()) {
    lock.unlock();
    look(stop);
    lock.lock();
    looking_ = false;
    next_ = steady_clock::now() + kPause;
    changed_.notify_all();
  }
}

void Surveyor::look(const std::stop_token& stop) {
  // Ask for the nodes and the locks at the same time: each may have to wait for a silent node.
  const bool are_locks_due = steady_clock::now() >= locks_due_;
  const std::jthread nodes([this, are_locks_due] {
    auto status = admin::full_status(client_, {{.count_locks = false}, are_locks_due});
    const std::lock_guard lock(mutex_);
    if (are_locks_due) survey_.long_locks = status ? status->status.long_locks : admin::LongLocks{};
    survey_.status = status ? std::optional(std::move(*status)) : std::nullopt;
  });
  if (are_locks_due) count_locks(stop);
}

void Surveyor::count_locks(const std::stop_token& stop) {
  const auto began = steady_clock::now();
  std::map<std::string, KindSurvey> kinds;
  {
    const std::lock_guard lock(mutex_);
    for (const auto& [kind, survey] : survey_.kinds) kinds[kind];
  }
  admin::FindOptions call;
  call.stop = stop;
  const auto found = admin::find_locks(client_, call);
  const auto failure = found ? incomplete_search(client_, *found) : std::nullopt;
  const bool denied = failure && failure->exit == number(Exit::denied);
  if (!std::exchange(denied_, denied) && denied)
    warn_("lock metrics are unavailable: " + failure->message +
          ". To connect with an account that has the required permissions, pass --user");
  std::size_t unclear = 0;
  const auto take = [&](const HeldLocks& some, int) {
    unclear += some.unclear.size();
    add(some, kinds);
  };
  const bool searched = found && read_locks_in_steps(client_, found->names, take, stop) && found->complete;
  const auto end = steady_clock::now();
  if (found && found->names.size() > kFewLocks) locks_due_ = end + rest_after(end - began, *found, unclear);
  const std::lock_guard lock(mutex_);
  survey_.complete = searched && unclear == 0;
  survey_.took = end - began;
  survey_.counted = end;
  survey_.kinds = std::move(kinds);
}

}  // namespace redlock::cli
