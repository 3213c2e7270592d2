// The driver of `bench/run growth` for the C++ and C interfaces: bench_growth c++|c URLS. It executes the
// steps that harness/growth/features.py describes, and uses only installed headers.
#include <condition_variable>
#include <cstdlib>
#include <iostream>
#include <mutex>
#include <sstream>
#include <string>
#include <type_traits>
#include <vector>

#include "redlock/admin.h"
#include "redlock/c.h"
#include "redlock/leader.h"
#include "redlock/lock_manager.h"

namespace {

struct Call {
  std::string kind;
  int permits = 0;
  std::vector<std::string> names;
};

Call parse(const std::string& word) {
  Call call;
  std::istringstream parts(word);
  std::getline(parts, call.kind, '/');
  if (call.kind.starts_with("permit")) call.permits = std::stoi(call.kind.substr(6));
  for (std::string name; std::getline(parts, name, ',');) call.names.push_back(name);
  return call;
}

[[noreturn]] void fail(const std::string& why) {
  std::cout << why << '\n' << std::flush;
  std::_Exit(1);
}

template <class Result>
Result checked(Result result) {
  if (!result) fail(result.error().message());
  return result;
}

void check(redlock_status status) {
  if (status != REDLOCK_OK) fail(redlock_message());
}

class CppDriver {
 public:
  explicit CppDriver(const std::string& urls)
      : client_{.nodes = {urls}}, manager_(*checked(redlock::LockManager::create(client_))) {}

  void step(const std::string& verb, const std::vector<Call>& calls) {
    if (verb == "hold" || verb == "pass") {
      for (const Call& call : calls) start(call, verb == "hold");
      done_.wait_for(calls.size());
    } else if (verb == "free") {
      for (auto& lease : held_) release(lease);
      done_.wait_for(held_.size());
      held_.clear();
    } else if (verb == "list" || verb == "inspect") {
      std::vector<redlock::LockName> names;
      if (verb == "list") names = checked(redlock::admin::find_locks(client_))->names;
      for (const Call& call : calls) names.push_back(*checked(redlock::LockName::make(call.names[0])));
      checked(redlock::admin::inspect(client_, names));
    } else {
      for (const Call& call : calls) run_blocking(verb, call);
    }
  }

 private:
  static redlock::AcquireOptions options_of(const Call& call) {
    return {.fencing = call.kind == "fenced" || call.kind == "leader",
            .value = call.kind == "leader" ? "10.0.0.7:8080" : ""};
  }

  void run_blocking(const std::string& verb, const Call& call) {
    const std::string& name = call.names[0];
    if (verb == "find") {
      checked(redlock::find_leader(client_, name));
    } else if (verb == "break") {
      checked(redlock::admin::break_lock(client_, *checked(redlock::LockName::make(name)), {.now = true}));
    } else if (call.names.size() > 1) {
      checked(manager_.acquire_all(call.names))->release();
    } else {
      checked(manager_.acquire(name, options_of(call)))->release();
    }
  }

  void start(const Call& call, bool keep) {
    const auto granted = [this, keep](auto result) {
      auto lease = *checked(std::move(result));
      if (!keep) return release(lease);
      if constexpr (std::is_same_v<decltype(lease), redlock::Lease>) held_.push_back(std::move(lease));
      done_.add();
    };
    const std::string& name = call.names[0];
    if (call.names.size() > 1) {
      checked(manager_.acquire_all_async(call.names, {}, granted));
    } else if (call.permits != 0) {
      checked(manager_.acquire_permit_async(name, call.permits, {}, granted));
    } else if (call.kind == "shared") {
      checked(manager_.acquire_shared_async(name, {}, granted));
    } else {
      checked(manager_.acquire_async(name, options_of(call), granted));
    }
  }

  template <class AnyLease>
  void release(AnyLease& lease) {
    checked(lease.release_async([this](redlock::Released) { done_.add(); }));
  }

  // Wakes the main thread only once for each step, so that the driver adds little CPU time.
  class Completions {
   public:
    void add() {
      const std::lock_guard lock(mutex_);
      if (--missing_ == 0) changed_.notify_one();
    }
    void wait_for(std::size_t count) {
      std::unique_lock lock(mutex_);
      missing_ += static_cast<long>(count);
      changed_.wait(lock, [this] { return missing_ == 0; });
    }

   private:
    std::mutex mutex_;
    std::condition_variable changed_;
    long missing_ = 0;
  };

  Completions done_;
  redlock::ClientOptions client_;
  redlock::LockManager manager_;
  std::vector<redlock::Lease> held_;
};

class CDriver {
 public:
  explicit CDriver(const std::string& urls) {
    const redlock_setting nodes{"nodes", urls.c_str()};
    check(redlock_open(&nodes, 1, &manager_));
  }

  void step(const std::string& verb, const std::vector<Call>& calls) {
    for (const Call& call : calls) acquire(call, verb == "each");
    if (verb == "hold") await(REDLOCK_EVENT_GRANTED, calls.size());
    if (verb == "pass") await(REDLOCK_EVENT_RELEASED, calls.size());
    if (verb != "free") return;
    for (const redlock_lock lock : held_) check(redlock_release(manager_, lock));
    await(REDLOCK_EVENT_RELEASED, held_.size());
    held_.clear();
  }

 private:
  void acquire(const Call& call, bool blocking) const {
    std::vector<redlock_name> names;
    names.reserve(call.names.size());
    for (const std::string& name : call.names) names.push_back({name.data(), name.size()});
    redlock_options options{};
    options.size = sizeof options;
    if (call.kind == "shared") options.mode = REDLOCK_SHARED;
    if (call.permits != 0) options.mode = REDLOCK_PERMIT;
    options.permits = call.permits;
    options.fencing = call.kind == "fenced" ? 1 : 0;
    options.wait_ms = REDLOCK_WAIT_FOREVER;
    redlock_lock lock = 0;
    if (!blocking) return check(redlock_acquire(manager_, names.data(), names.size(), &options, &lock));
    check(redlock_acquire_blocking(manager_, names.data(), names.size(), &options, &lock, nullptr));
    check(redlock_release_blocking(manager_, lock));
  }

  // A grant is kept if grants are awaited, and released otherwise.
  void await(int kind, std::size_t count) {
    while (count > 0) {
      redlock_event event{};
      event.size = sizeof event;
      check(redlock_next_event(manager_, REDLOCK_WAIT_FOREVER, &event));
      if (event.kind == REDLOCK_EVENT_FAILED || event.kind == REDLOCK_EVENT_LOST) fail(redlock_message());
      if (event.kind == kind) --count;
      if (event.kind != REDLOCK_EVENT_GRANTED) continue;
      if (event.kind == kind) {
        held_.push_back(event.lock);
      } else {
        check(redlock_release(manager_, event.lock));
      }
    }
  }

  redlock_manager manager_ = 0;
  std::vector<redlock_lock> held_;
};

template <class Driver>
void serve(const std::string& urls) {
  Driver driver(urls);
  for (std::string line; std::getline(std::cin, line);) {
    std::istringstream words(line);
    std::string verb;
    words >> verb;
    std::vector<Call> calls;
    for (std::string word; words >> word;) calls.push_back(parse(word));
    driver.step(verb, calls);
    std::cout << "DONE\n" << std::flush;
  }
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  if (arguments.size() != 2) fail("usage: bench_growth c++|c URLS");
  (arguments[0] == "c" ? serve<CDriver> : serve<CppDriver>)(arguments[1]);
}
