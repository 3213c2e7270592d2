// Looks for a second primary among the other hosts of a URL. A former primary that restarts after a failover
// is writable and still fits its mark, so nothing on that server shows that its successor grants locks too.
//
// Each other host has a connection of its own, and is asked once a second. So a promotion is noticed well
// within the grace period of the promoted server. A host that does not answer is no rival, or the failure of
// one host would stop all locking.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "databases/sql/access/connections.h"
#include "databases/sql/driver/driver.h"
#include "lock/core/base/time.h"
#include "redlock/node_url.h"

namespace redlock::sql {

// Reads the outcome of Dialect::instance. Returns nothing unless the server is writable.
std::optional<std::string> writable_instance(const Outcome& outcome);

class RivalWatch {
 public:
  // Both may call stop().
  struct Events {
    std::function<void()> cleared;  // each host has answered or failed since start(), and none is a rival
    std::function<void(const std::string& host)> found;
  };

  RivalWatch(Connections& connections, const Dialect& dialect, Events events);

  // `instance` is the server in use. The last `just_failed` hosts have been tried a moment ago, so `cleared`
  // does not wait for them again. Call deadline() afterwards.
  void start(std::string instance, std::size_t just_failed);
  void stop();
  // False if a rival may have appeared unnoticed, because this process was paused.
  [[nodiscard]] bool is_current() const;

  // When to call expire(), on the transport clock.
  [[nodiscard]] std::optional<core::Micros> deadline() const;
  void expire(core::Micros now);

 private:
  enum class State : std::uint8_t { resting, busy };
  struct Host {
    NodeUrl::Endpoint endpoint;
    bool awaited = true;  // it has neither answered nor failed since the start, or since a pause
    State state = State::resting;
    std::optional<core::Micros> due{};  // when the state ends; not set while a provider fetches credentials
    std::unique_ptr<Connection> connection{};
  };

  void begin_round(core::Micros now);
  void begin(Host& host);
  void limit(Host& host) const;
  void ask(Host& host);
  void fail(Host& host);
  void rest(Host& host, core::Micros until);
  void disconnect(Host& host);
  void report_if_cleared();
  [[nodiscard]] bool is_awaiting() const;
  [[nodiscard]] bool was_paused() const;

  Connections& connections_;
  const Dialect& dialect_;
  Events events_;
  std::string instance_;
  std::vector<Host> hosts_;  // empty while stopped; callbacks refer to its elements
  core::Instant round_began_;
  core::Micros next_round_{0};
  bool has_cleared_ = false;
  bool suspects_ = false;  // a rival was found, and has not been ruled out since
};

}  // namespace redlock::sql
