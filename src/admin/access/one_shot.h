// A client with an event loop of its own, for one administration call such as `inspect`. All of it runs on
// the caller's thread.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "lock/core/base/time.h"
#include "lock/lock.h"
#include "redlock/error.h"
#include "redlock/options.h"
#include "redlock/result.h"

namespace redlock::admin {

class NodeAdmin;

// Returns the options with the guard off. With the guard on, a client makes each node settle that may have
// forgotten locks. Calls that only read, clean up or mark nodes themselves must not do that.
ClientOptions without_guard(const ClientOptions& options);

inline unexpected<Error> failure(ErrorCode code, std::string why) {
  return unexpected<Error>(Error{code, std::move(why), {}, {}});
}
inline unexpected<Error> invalid(std::string why) {
  return failure(ErrorCode::invalid, std::move(why));
}

class OneShot {
 public:
  // Starts the client. The error is `invalid` if an option is wrong, or `overloaded` if the system lacks
  // resources.
  static expected<OneShot, Error> open(const ClientOptions& options) { return open(options, false); }
  // Like open(), for a call that only reads. It turns the guard off, and creates no SQLite file and no
  // tables.
  static expected<OneShot, Error> open_read_only(const ClientOptions& options) {
    return open(without_guard(options), true);
  }
  OneShot(OneShot&&) noexcept;
  OneShot& operator=(OneShot&&) = delete;
  ~OneShot();

  net::Engine& engine() { return *engine_; }
  // The nodes are in the order of ClientOptions::nodes.
  [[nodiscard]] std::size_t size() const { return nodes_.size(); }
  NodeAdmin& node(std::size_t i) { return *nodes_[i]; }

  // Calls `ask(i, done)` for each node `i`, and returns the answers once every `done` has been called. To
  // skip a node, `ask` calls `done` directly.
  template <class Answer, class Ask>
  std::vector<Answer> ask_all(Ask&& ask) {
    std::vector<Answer> answers(size());
    std::size_t missing = size();
    for (std::size_t i = 0; i < size(); ++i)
      ask(i, [&answers, &missing, i](Answer answer) {
        answers[i] = std::move(answer);
        --missing;
      });
    run_until([&missing] { return missing == 0; });
    return answers;
  }

  // Runs the loop until `over` returns true. Every request has a timeout, so waiting for answers always ends.
  void run_until(const std::function<bool()>& over) { engine_->run_until(over); }
  // Runs the loop for `time`.
  void run_for(core::Millis time) {
    engine_->run_until([] { return false; }, time);
  }
  // Ends the client. Before that, waits up to 200 ms for silent nodes, so that requests on their way are not
  // lost. Do not use node(), engine().host() and engine().host().client() afterwards.
  void drain();

 private:
  static expected<OneShot, Error> open(const ClientOptions& options, bool read_only);
  OneShot(std::unique_ptr<net::Engine> engine, const ClientOptions& options);

  std::vector<std::unique_ptr<NodeAdmin>> nodes_;  // must exist until the engine has ended
  std::unique_ptr<net::Engine> engine_;
};

}  // namespace redlock::admin
