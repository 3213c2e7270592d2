// The locks of the agent's clients. It takes, extends and releases them with the library, and stores the clients' values
// with them. So any agent can extend and release any lock: after a restart, or on another host. What is kept here only
// saves questions to the nodes.
//
// For the same reason, the agent detaches each lease at once. At the end of a lease the library removes the lock, and by
// then the client may have extended it through another agent.
#pragma once

#include <uv.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "agent/key_state.h"
#include "agent/transaction.h"
#include "agent/waits.h"
#include "redlock/admin.h"
#include "redlock/async_client.h"

namespace redlock::agent {

class Locks {
 public:
  using Clock = std::chrono::steady_clock;
  // The errors are answers for a client.
  using Looked = std::function<void(expected<States, std::string>)>;
  enum class Result : std::uint8_t {
    made,
    refused  // the lock has another holder than the client believed, or none
  };
  using Made = std::function<void(expected<Result, std::string>)>;

  // With `long_locks`, a lock may last longer than max_ttl: it is extended again and again until its end.
  static expected<std::unique_ptr<Locks>, Error> create(uv_loop_t* loop, ClientOptions options,
                                                        bool long_locks);
  Locks(const Locks&) = delete;
  Locks& operator=(const Locks&) = delete;
  ~Locks();

  // What is known without asking the nodes.
  KeyState known(const std::string& name);
  // Asks the nodes who holds these locks. Unless `fresh` is set, the answer may be a moment old.
  void look(const std::vector<std::string>& names, bool fresh, Looked done);
  // Makes a change, unless the nodes refuse it.
  void make(const Change& change, Made done);
  // Everything that the nodes say about one lock.
  void inspect(const std::string& name, std::function<void(expected<admin::Inspection, std::string>)> done);
  // The library's client. Call this before close() only.
  AsyncClient& client() { return *client_; }
  // A client did not get this lock, because somebody has it.
  void note_refusal(const std::string& name) {
    if (client_) waits_.note_refusal(name);
  }

  // Ends the connections to the nodes. The locks stay as they are. The loop must run until all handles are closed.
  void close();

 private:
  struct Renewal {
    Clock::time_point last;  // the nodes keep the lock for max_ttl from then on
    Clock::time_point next;
  };
  struct Held {
    Token token;
    std::string value;
    Clock::time_point end;  // until when the client relies on it
    // This agent gave the lock to its client. Only then it decides by what it remembers, and may change the value. So
    // there is never a second agent that remembers an older value.
    bool taken_here = false;
    std::optional<Renewal> renewal{};  // of a long lock, which is extended until `end`
  };
  struct Seen {
    KeyState state;
    Clock::time_point at;
  };
  struct Attempt {
    Clock::time_point began;
    Millis margin;  // that its ttl included
  };
  struct Look;

  Locks(uv_loop_t* loop, ClientOptions options, AsyncClient client, bool long_locks);

  void begin(std::unique_ptr<Look> look);
  void ask_nodes(const Change& change, bool taken_here, Made done);
  void take(const Change& change, const AcquireOptions& options, Made done);
  void extend(const Change& change, const AcquireOptions& options, bool taken_here, Made done);
  void set_end(const Change& change, AsyncLease lease, bool taken_here, const std::shared_ptr<Made>& done);
  void release(const Change& change, Made done);
  void keep(const Change& change, AsyncLease lease, bool taken_here);
  [[nodiscard]] bool has_taken(const std::string& name) const;
  void renew(const std::string& name);
  void clean_up();
  // How long the nodes must keep a lock that a client relies on for `life`.
  [[nodiscard]] Millis ttl_of(Millis life) const;
  bool widen_margin(const Attempt& late);
  [[nodiscard]] std::optional<std::string> too_long(const Change& change, Millis ttl) const;

  uv_loop_t* loop_;
  const ClientOptions options_;
  const bool long_locks_;
  Millis margin_;
  std::optional<AsyncClient> client_;
  Waits waits_;
  uv_timer_t timer_{};
  std::unordered_map<std::string, Held> held_;
  std::unordered_map<std::string, Seen> seen_;  // what the nodes said when they were asked last
};

// An answer for a client.
std::string error_text(const Error& error);

}  // namespace redlock::agent
