// Decides when one link looks for its node's master, and when it leaves the connected server (rule S19 in
// docs/internals/protocol.md).
//
// Sentinels are polled before each attempt to connect, every few seconds while connected, and every second
// while the server cannot vote. An address in the URL may lead to a new master too; role_watch.h sets the
// pace of looking there. A master that cannot vote is left only once another one is known.
//
// This class has no input and output, so the simulator runs it too. The caller passes all times, from one
// clock.
#pragma once

#include <cstdint>
#include <optional>

#include "lock/client/links/role_watch.h"
#include "lock/core/guard/master_choice.h"

namespace redlock::client {

class MasterSearch {
 public:
  enum class Source : std::uint8_t { url, sentinels, cluster };  // of the master's address
  enum class Step : std::uint8_t {
    stay,
    ask_address,    // ask on a second connection where the address leads, and call on_address_answer()
    leave_replica,  // this and the next end the connection
    leave_master
  };
  struct Poll {
    core::Micros limit{0};
    bool awaits_all = false;      // even after the first usable answer
    bool needs_majority = false;  // even if half of the Sentinels have decided
  };
  struct Timing {
    core::Micros connect_timeout{0};
    core::Micros poll_every{0};
  };

  MasterSearch() = default;
  MasterSearch(Source source, Timing timing) : source_(source), timing_(timing) {}

  [[nodiscard]] Source source() const { return source_; }
  [[nodiscard]] core::Naming naming() const { return choice_.naming; }

  // ---- the Sentinels
  [[nodiscard]] Poll begin_poll(core::Micros now);
  // Without a connection, `found` is the server to connect to. With one, returns true if it must end.
  bool on_polled(const std::optional<core::MasterChoice>& found, bool has_timed_out, core::Micros now);
  // Empty unless the link is connected to a server that Sentinels have named.
  [[nodiscard]] std::optional<core::Micros> next_poll() const;

  // ---- the connection
  // Call this with the verification in the handshake. Returns true if the server needs a majority of the
  // Sentinels, for which the poll has not waited.
  [[nodiscard]] bool must_locate_again(const core::Verification& found);
  void connected(core::ServerId run_id, core::Micros now);
  void disconnected();
  [[nodiscard]] bool is_connected() const { return is_connected_; }

  // ---- what the connected server shows
  void on_reply(Cause cause);
  void on_check(const core::Reading& reading);
  void on_verified(const core::Verification& found);
  void on_replica() { note(Finding::replica); }
  // `master` is the run ID of the server at the address. It is empty unless a master has answered.
  void on_address_answer(std::optional<core::ServerId> master);

  // If those events have made this true, call decide() once no reply is being read.
  [[nodiscard]] bool has_findings() const { return finding_ != Finding::none; }
  // May also make next_poll() earlier.
  [[nodiscard]] Step decide(core::Micros now);
  // Whether an earlier connection was left for the same reason.
  [[nodiscard]] bool is_repeated() const { return role_.is_repeated(); }

 private:
  enum class Finding : std::uint8_t { none, refusing_master, replica, replaced };  // the later ones prevail

  void note(Finding finding);
  [[nodiscard]] Step on_refusing_master(core::Micros now);
  [[nodiscard]] bool is_replaced_by(const std::optional<core::MasterChoice>& later);

  Source source_ = Source::url;
  Timing timing_;
  RoleWatch role_;
  core::MasterChoice choice_;  // its run ID is that of the connected server
  bool is_connected_ = false;
  bool has_yet_to_connect_ = false;  // to that choice
  bool needs_majority_ = false;
  bool lacks_replicas_ = false;  // with this or the next, the server cannot vote
  bool may_be_stranger_ = false;
  bool is_asking_address_ = false;
  Finding finding_ = Finding::none;
  int timeouts_ = 0;  // of recent polls
  core::Micros polled_at_{0};
  core::Micros poll_at_{0};
};

}  // namespace redlock::client
