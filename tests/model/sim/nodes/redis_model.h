// The model of one Redis master: its data and its clock. The data are the locks' keys, the wait queues, the
// fencing counters and the guard's three keys: the mark, which describes the server that was last ready to
// vote, the end of its settling, and the replica record. src/databases/record decides how requests
// change the data of a lock, and server_faults.cpp when a node loses data.
//
// All times named `truth` are the simulation's own time, from which the node's clock may differ.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "databases/record/lock_record.h"
#include "databases/record/values.h"
#include "lock/core/guard/guard.h"
#include "lock/core/guard/voters.h"
#include "lock/core/messages/request.h"
#include "storage/core/value_request.h"
#include "tests/model/sim/nodes/fencing_floor.h"
#include "tests/model/sim/world/clock.h"

namespace redlock::sim {

class RedisModel {
 public:
  using Holder = record::Holder;
  using Holders = record::Holders;
  using Entry = record::Entry;
  using Keys = std::map<std::string, Entry, std::less<>>;
  using Counter = record::Counter;
  using WaitQueue = record::WaitQueue;
  // The agent's record for a token.
  struct Value {
    core::ValueRecord record;
    core::Millis expires{0};
  };
  // The data that are saved in a snapshot and copied to a replica.
  struct Data {
    Keys keys;
    std::map<std::string, Counter, std::less<>> counters;
    std::map<std::string, WaitQueue, std::less<>> queues;
    std::optional<core::Mark> mark;
    std::optional<core::Millis> settles_until;
    std::string voters{};  // the list of the nodes that vote
    bool mark_is_corrupt = false;
    std::map<Token, Value> values{};
    std::map<std::string, core::Millis, std::less<>> counter_markers{};  // when each expires
    FencingFloor floor{};
    std::map<Token, std::string> notes{};  // holders' notes; only scripted histories store any
    std::optional<core::ReplicaRecord> record{};
    // Ignores the floor, and when counters and wait queues expire. A counter expires only when it is
    // redundant, and the entries of a queue expire before the queue.
    friend bool operator==(const Data& a, const Data& b);
  };
  // What the server reports in INFO.
  struct Identity {
    core::ServerId run_id{1, 1};
    core::ServerId history{2, 1};
    bool second_replid = false;  // whether master_replid2 is set, as after a promotion
    bool master = true;
    std::uint16_t replicas = 0;
    bool evicts = false;
    std::int64_t lost = 0;
    core::Migrations migrations{0, 0, false};
    core::Micros connected_until{0};  // to the target of the last MIGRATE
    bool has_receipt = false;
    bool from_snapshot = false;  // the second replication id is its own, from before a restart
    core::Replication replication{};
    core::ServerId inherited{};  // the second replication id, if the server has received data from a master
  };

  // The hand-over message that the server publishes to the new owner of a key.
  struct Message {
    std::string key;
    core::HandOverMessage hand_over;
    std::optional<core::Reading> reading;  // the guard's check, without the client's times
    std::vector<std::uint32_t> receipted_spaces{};
  };
  // Publishes the message. Returns whether the new owner is subscribed.
  using Publish = std::function<bool(core::Waiter, const Message&)>;

  explicit RedisModel(SkewedClock clock) : clock(clock) {}

  // Executes a request by these scripts.
  core::Reply execute(core::Micros truth, const core::Request& request, std::string_view key,
                      const Publish& publish = {}, record::Scripts scripts = {});
  // The same for a request of an agent. It writes no holder's note.
  record::ValueResult execute_value(core::Micros truth, const core::ValueRequest& request,
                                    std::string_view key, const Publish& publish = {},
                                    record::Scripts scripts = {});
  // Removes expired keys and returns the others.
  const Keys& keys(core::Micros truth);
  // Returns lock and token of each holder whose key or share has not expired.
  std::vector<std::pair<std::string, Token>> live_tokens(core::Micros truth);
  // Returns lock and token of each queue entry that has not expired.
  [[nodiscard]] std::vector<std::pair<std::string, Token>> live_entries(core::Micros truth) const;

  // ---- the guard
  // With these commands a client checks whether the node may have forgotten votes. The server may run them in
  // several loop iterations, but in this order.
  enum Command : std::uint8_t { mget, time, info_replication, info_rest, all_commands };
  // Runs the commands from `from` to the one before `to`, and adds their results to `found`. `info_rest`
  // stands for INFO stats, INFO server and INFO memory.
  void read(core::Micros truth, Command from, Command to, core::Verification& found) const;
  [[nodiscard]] core::Verification verify(core::Micros truth) const;
  // Makes the node settle, or only renews its mark. `percent` is below 100 if the script is broken on
  // purpose: then the node settles for a shorter time.
  core::OrderResult carry_out(core::Micros truth, const core::GuardOrder& order, int percent = 100);
  // Makes the node settle under the order's mark, whatever mark it has.
  core::OrderResult reconfigure(core::Micros truth, const core::GuardOrder& order, int percent = 100);
  // Replaces the list of nodes if it is as expected. Returns the list that the node has then.
  std::string write_voters(const core::Voters::Write& write) {
    if (data.voters == write.expected) data.voters = write.text;
    return data.voters;
  }
  // Shortens a lease that outlives max_ttl. Holders' notes are not modelled, so the caller says whether there
  // is one.
  void trim(core::Micros truth, std::string_view key, const core::DeploymentSettings& ours, bool has_note);
  [[nodiscard]] bool settling(core::Micros truth) const;

  // Returns the lock's fencing counter if `owner` has the key, otherwise kNoFencing. Only the observer uses
  // this, which records a run for the checkers of the rules.
  [[nodiscard]] core::Fencing kept_for(core::Micros truth, Token owner, std::string_view key) const;

  // Returns which share of the lock this token has. For the observer, too.
  [[nodiscard]] core::Share share_of(Token token, std::string_view key) const;

  // Returns the data of `other`, to be stored on this node. A key keeps its remaining TTL, even if the
  // clocks of the two nodes differ. Shares of a lock keep their time of expiry instead, because it is part of
  // the key's value.
  [[nodiscard]] Data translated(const RedisModel& other, core::Micros truth) const;

  SkewedClock clock;  // the server's CLOCK_REALTIME
  Data data;
  Identity identity;
  bool is_in_cluster = false;
  bool is_volatile = false;

 private:
  // Takes the record of one lock out of the data, or stores it there.
  record::LockRecord take(std::string_view key);
  void put(std::string_view key, record::LockRecord record);
  void store_mark(const core::GuardOrder& order);
  [[nodiscard]] core::Millis now(core::Micros truth) const;
};

}  // namespace redlock::sim
