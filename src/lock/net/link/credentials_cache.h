// Calls a credentials provider (redlock/credentials.h) for one server, and keeps its latest result. All
// connections in the process that use this provider for this server share one cache, so any thread may call
// these functions.
//
// The cache has no timer. Its users call poll() when the bell rings, and at the time that poll() has named.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "lock/core/base/time.h"
#include "lock/os/bell.h"
#include "redlock/credentials.h"

namespace redlock::net {

// One result of the provider, with its user filled in. Two results are the same only if the pointers are.
using Login = std::shared_ptr<const Credentials>;

class CredentialsCache : public std::enable_shared_from_this<CredentialsCache> {
 public:
  struct State {
    Login login;              // the latest one; null if no call has succeeded yet
    bool usable = false;      // it has neither expired nor been refused
    bool calling = false;     // a call is running
    std::uint64_t calls = 0;  // how many have ended
    std::string error;        // why the latest call failed; names the provider
    bool timed_out = false;
    core::Micros poll_at{0};  // on the transport clock
  };

  // Returns the cache for the server in `request`. `bell` rings whenever a call has ended, until leave().
  static std::shared_ptr<CredentialsCache> join(const CredentialsProvider& provider,
                                                const CredentialsRequest& request,
                                                std::shared_ptr<os::Bell> bell);
  void leave(const std::shared_ptr<os::Bell>& bell);

  // Starts a call if one is due, and gives up one that has timed out.
  State poll(const CredentialsProvider& provider);
  // Call these with the server's answer to a login. refused() returns whether another attempt is worthwhile
  // now. `fresh` says that the caller has just waited for this login.
  void accepted(const Login& login);
  bool refused(const Login& login, bool fresh);
  [[nodiscard]] bool was_ever_accepted() const;
  // Returns true once for each series of equal errors, so that many connections log one line.
  bool is_news(const std::string& error);

 private:
  struct Fetch {
    std::uint64_t number;
    core::Micros deadline;
    std::stop_source stop;
  };

  void start(const CredentialsProvider& provider, core::Micros now);
  void run(const CredentialsProvider& provider, const CredentialsRequest& request, std::uint64_t number);
  void store(Credentials credentials, const CredentialsOptions& options, core::Micros now);
  void fail(std::string error, bool timed_out, core::Micros now);
  void end_call();

  CredentialsRequest request_;
  State state_;
  std::optional<Fetch> call_;
  std::uint64_t started_ = 0;  // the number of the latest call
  std::uint64_t stored_ = 0;   // the number of the call that returned state_.login
  core::Micros due_{0};        // when to call next
  int threads_ = 0;            // includes those whose calls have timed out
  int failures_ = 0;           // calls in a row that failed, or returned expired credentials
  int refusals_ = 0;           // logins in a row that the server refused
  bool refused_ = false;
  bool ever_accepted_ = false;
  std::string logged_;
  std::vector<std::shared_ptr<os::Bell>> bells_;
};

}  // namespace redlock::net
