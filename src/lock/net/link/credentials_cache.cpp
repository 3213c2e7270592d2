// One mutex guards all caches, so that a fork finds them in a consistent state. No code of the user runs
// under it.
#include "lock/net/link/credentials_cache.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <mutex>
#include <tuple>
#include <utility>

#include "lock/config/token_expiry.h"
#include "lock/os/clocks.h"
#include "lock/os/process.h"
#include "lock/os/thread.h"
#include "redlock/duration.h"
#include "redlock/name.h"

namespace redlock {

struct CredentialsAccess {
  static auto& shared(const CredentialsProvider& provider) { return *provider.shared_; }
};

namespace net {
namespace {

// A function that ignores its stop token keeps its thread. This limits such threads for each server.
constexpr int kMaxProviderThreads = 4;
constexpr core::Micros kMinReuse = core::Millis{250};
constexpr core::Micros kMaxReuse = std::chrono::hours{1};
constexpr std::size_t kMaxProviderError = 300;

std::mutex caches_mutex;
[[maybe_unused]] const bool caches_at_fork =
    os::at_fork([] { caches_mutex.lock(); }, [] { caches_mutex.unlock(); }, [] { caches_mutex.unlock(); });

struct Caches {
  os::ProcessId process = os::process_id();
  std::map<std::tuple<std::string, std::uint16_t, std::string>, std::shared_ptr<CredentialsCache>> by_server;
};

// 250 ms after the first failure, growing to 8 s.
core::Micros pause_after_failures(int failures) {
  return kMinReuse * (1 << std::min(failures - 1, 5));
}

expected<Credentials, std::string> call_provider(const CredentialsProvider& provider,
                                                 const CredentialsRequest& request) {
  const auto failed = [&](const std::string& how) {
    return unexpected<std::string>(provider.options().name + " " + how);
  };
  try {
    auto result = CredentialsAccess::shared(provider).function(request);
    if (!result) return failed("failed: " + printable(result.error().substr(0, kMaxProviderError)));
    if (result->password.empty()) return failed("returned an empty password");
    if (result->user.empty()) result->user = request.user;
    if (!result->expires) result->expires = options::token_expiry(result->password);
    return result;
  } catch (...) {
    return failed("threw an exception");  // its text may quote a token
  }
}

}  // namespace

std::shared_ptr<CredentialsCache> CredentialsCache::join(const CredentialsProvider& provider,
                                                         const CredentialsRequest& request,
                                                         std::shared_ptr<os::Bell> bell) {
  const std::lock_guard lock(caches_mutex);
  std::shared_ptr<void>& results = CredentialsAccess::shared(provider).results;
  // A forked child has neither the threads nor the loops that its parent's caches refer to.
  if (!results || static_cast<Caches*>(results.get())->process != os::process_id())
    results = std::make_shared<Caches>();
  auto& caches = static_cast<Caches*>(results.get())->by_server;
  std::erase_if(caches, [now = os::transport_clock()](const auto& entry) {
    return entry.second.use_count() == 1 && now > entry.second->due_ + kMaxReuse;
  });
  auto& cache = caches[{request.host, request.port, request.user}];
  if (!cache) {
    cache = std::make_shared<CredentialsCache>();
    cache->request_ = request;
  }
  cache->bells_.push_back(std::move(bell));
  return cache;
}

void CredentialsCache::leave(const std::shared_ptr<os::Bell>& bell) {
  const std::lock_guard lock(caches_mutex);
  std::erase(bells_, bell);
}

CredentialsCache::State CredentialsCache::poll(const CredentialsProvider& provider) {
  std::unique_lock lock(caches_mutex);
  const core::Micros now = os::transport_clock();
  std::stop_source overdue(std::nostopstate);
  if (call_ && now >= call_->deadline) {
    overdue = call_->stop;
    fail(provider.options().name + " did not respond within " + format_duration(provider.options().timeout),
         true, now);
  }
  const Login& login = state_.login;
  const bool valid = login && (!login->expires || *login->expires > std::chrono::system_clock::now());
  // The transport clock stands still while the machine is suspended, so a token may expire before due_.
  if (std::exchange(state_.usable, valid && !refused_) && !valid && failures_ == 0) due_ = now;
  if (!call_ && now >= due_) start(provider, now);
  State state = state_;
  state.calling = call_.has_value();
  state.poll_at = call_ ? call_->deadline : due_;
  lock.unlock();
  overdue.request_stop();
  return state;
}

void CredentialsCache::start(const CredentialsProvider& provider, core::Micros now) {
  const CredentialsOptions& options = provider.options();
  if (threads_ >= kMaxProviderThreads)
    return fail(options.name + " has not returned from its last " + std::to_string(threads_) + " calls", true,
                now);
  call_ = Fetch{++started_, now + options.timeout, {}};
  CredentialsRequest request = request_;
  request.stop = call_->stop.get_token();
  const auto work = [self = shared_from_this(), provider, request, number = started_] {
    self->run(provider, request, number);
  };
  if (!os::start_thread("redlock-login", work))
    return fail(options.name + " was not called: " + os::kThreadLimit, false, now);
  ++threads_;
}

// A call that has timed out may still return credentials. They are used unless a later call was faster, so
// that a provider that is always too slow does not keep the client out forever.
void CredentialsCache::run(const CredentialsProvider& provider, const CredentialsRequest& request,
                           std::uint64_t number) {
  auto result = call_provider(provider, request);
  const std::lock_guard lock(caches_mutex);
  --threads_;
  const bool awaited = call_ && call_->number == number;
  if (result && number > stored_) {
    stored_ = number;
    store(std::move(*result), provider.options(), os::transport_clock());
    if (awaited) return end_call();
    for (const auto& bell : bells_) bell->ring();
  } else if (awaited) {
    fail(std::move(result.error()), false, os::transport_clock());
  }
}

// The next call is due after a quarter to a third of the token's remaining validity. Tools keep a token in a
// cache of their own until shortly before it expires, so the calls must become more frequent then. The share
// is random, so that the nodes do not all check a login at the same moment.
void CredentialsCache::store(Credentials credentials, const CredentialsOptions& options, core::Micros now) {
  const auto expires = credentials.expires;
  const auto wall = std::chrono::system_clock::now();
  state_.login = std::make_shared<const Credentials>(std::move(credentials));
  state_.error.clear();
  logged_.clear();
  refused_ = false;
  if (expires && *expires <= wall) {
    due_ = now + pause_after_failures(++failures_);
    return;
  }
  failures_ = 0;
  const core::Micros max_reuse =
      expires ? std::min(std::chrono::duration_cast<core::Micros>(*expires - wall) / 3, kMaxReuse)
              : core::Micros{options.refresh};
  const std::int64_t jitter = now.count() % 250;
  due_ = now + std::max(max_reuse - max_reuse / 1000 * jitter, kMinReuse);
}

void CredentialsCache::fail(std::string error, bool timed_out, core::Micros now) {
  state_.error = std::move(error);
  state_.timed_out = timed_out;
  due_ = now + pause_after_failures(++failures_);
  end_call();
}

void CredentialsCache::end_call() {
  call_.reset();
  ++state_.calls;
  for (const auto& bell : bells_) bell->ring();
}

void CredentialsCache::accepted(const Login& login) {
  const std::lock_guard lock(caches_mutex);
  ever_accepted_ = true;
  if (login != state_.login) return;
  refusals_ = 0;
  refused_ = false;
}

bool CredentialsCache::refused(const Login& login, bool fresh) {
  const std::lock_guard lock(caches_mutex);
  if (login != state_.login) return true;
  const core::Micros now = os::transport_clock();
  // Fresh credentials that have never worked are probably wrong, and not just old.
  const bool wrong = fresh && !ever_accepted_;
  if (!std::exchange(refused_, true)) {
    const bool pauses = refusals_++ > 0 || wrong;
    if (failures_ == 0) due_ = pauses ? now + pause_after_failures(refusals_) : now;
    for (const auto& bell : bells_) bell->ring();
  }
  return !wrong && (call_ || due_ <= now || !state_.error.empty());
}

bool CredentialsCache::was_ever_accepted() const {
  const std::lock_guard lock(caches_mutex);
  return ever_accepted_;
}

bool CredentialsCache::is_news(const std::string& error) {
  const std::lock_guard lock(caches_mutex);
  return std::exchange(logged_, error) != error;
}

}  // namespace net
}  // namespace redlock
