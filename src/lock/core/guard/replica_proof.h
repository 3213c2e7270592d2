// Proves that a replica still follows a master, and so that no successor has taken its place (rule S18 in
// docs/internals/protocol.md). The master's own count of good replicas cannot show that: it dates an
// acknowledgement when it reads it, so after a hang it trusts replicas that left long ago.
//
// Each INFO replication is a *sample*: when the client sent it, and the master's offset. Once a replica has
// acknowledged a greater offset, it has received a write that was made after that time. The master was
// therefore *followed* then. Replicas that load a full sync, or catch up after it, cannot show that. For them
// it suffices that the master has read from them after it had answered a sample, which their lag shows.
//
// One object serves one node, and keeps nothing from one connection to the next.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "lock/core/guard/guard_facts.h"
#include "lock/core/vote/judge.h"

namespace redlock::core {

// What the client sends before INFO replication. Replicas acknowledge once a second, and WAIT makes them do
// so at once. Its result is no evidence.
enum class Prompt : std::uint8_t {
  none,
  after_write,   // waits for one replica to acknowledge this connection's writes, if there are any
  without_write  // waits for more replicas than exist, so that the master has to write a request to them
};

struct PromptAnswer {
  enum class Wait : std::uint8_t { done, denied, failed };  // `denied`: not permitted, or an unknown command

  Wait wait = Wait::done;
  Reading reading{};  // only `failed`, the times, the role, `history` and `replication` are set
};

class ReplicaProof {
 public:
  // A vote that grants or extends a lease.
  struct Grant {
    ServerId history;
    Instant arrived;
    bool starts_lease = false;
  };
  enum class Verdict : std::uint8_t { accepted, awaited, rejected };

  // A busy client reads thousands of offsets before a replica acknowledges one, so it keeps only some.
  static constexpr Micros kSampleEvery{250000};
  // After this time, WAIT is tried again, so that running clients benefit from a new permission.
  static constexpr Micros kDeniedFor{60000000};

  // How long after a master was followed its votes may arrive. The grace of whichever client makes the
  // successor settle must be longer, so a longer grace of this client allows no more.
  static constexpr Micros max_age(Millis grace) {
    return std::clamp(Micros{grace} - Micros{2000000}, Micros{6000000}, Micros{10000000});
  }

  ReplicaProof() = default;
  // `is_on` is false with the URL parameter replica_proof=off.
  ReplicaProof(Millis grace, bool is_on) : max_age_(max_age(grace)), is_on_(is_on) {}

  // ---- events
  void disconnected() { connection_ = {}; }
  void named(Naming naming) { connection_.has_won_tie = naming == Naming::tie; }
  // Call this with each INFO replication that answers a request, in order.
  void add(const Reading& reading);
  void wait_denied(Instant sent) { connection_.denied_at = sent; }
  // Our clock stood still, so all earlier times are older than they seem.
  void clock_stopped(Instant now);

  // ---- verdicts
  // Whether grants need the proof, according to the latest reading.
  [[nodiscard]] bool is_needed() const { return is_needed(connection_.latest); }
  // For a grant whose check is the latest reading.
  [[nodiscard]] Grant grant(bool starts_lease) const {
    return {connection_.latest.history, connection_.latest.received, starts_lease};
  }
  [[nodiscard]] Verdict judge(const Grant& grant) const { return judge(grant, connection_.latest); }
  [[nodiscard]] Proof proof(const Grant& grant) const { return Proof(judge(grant) == Verdict::accepted); }
  [[nodiscard]] Proof proof_of_latest(bool starts_lease) const {
    return is_needed() ? proof(grant(starts_lease)) : Proof(true);
  }
  // `check` is the reading in the hand-over message.
  [[nodiscard]] Proof proof_of_hand_over(const Reading& check) const;
  [[nodiscard]] Micros round_trip() const {
    return elapsed(connection_.latest.sent, connection_.latest.received);
  }

  // ---- what to send
  // Whether votes that are requested now should come with a prompt.
  [[nodiscard]] bool is_due(Instant now) const;
  // For grants that wait. `is_repeated` says that a prompt has not helped them. Empty if only time can help.
  [[nodiscard]] std::optional<Prompt> prompt(bool is_repeated, Instant now) const;

 private:
  struct Sample {
    Instant sent;
    std::int64_t offset = 0;
  };
  struct Exchange {
    Instant sent;
    Instant received;
  };
  // What one server has shown since the client connected to it.
  struct Connection {
    Reading latest;
    std::vector<Sample> samples;      // that no replica has passed yet, by their offsets
    std::vector<Exchange> exchanges;  // only while `is_syncing`: those after which no replica was heard yet
    bool is_syncing = false;          // all replicas were loading, and none has caught up since
    std::optional<Instant> followed_at;
    std::optional<Instant> hidden_since;  // when the first of the latest readings without offsets arrived
    std::optional<Instant> denied_at;
    bool has_listed_replicas = false;
    bool has_won_tie = false;  // so it may well be a former master, and no exemption applies
  };

  [[nodiscard]] bool is_needed(const Reading& reading) const;
  [[nodiscard]] Verdict judge(const Grant& grant, const Reading& current) const;
  [[nodiscard]] bool covers(Instant arrived, bool starts_lease) const;
  [[nodiscard]] bool is_denied(Instant now) const;
  [[nodiscard]] bool hides_offsets() const { return connection_.hidden_since && !connection_.has_won_tie; }
  [[nodiscard]] bool predates_clock_stop(Instant at) const;
  void note_offsets(const Reading& reading);
  void note_lag(const Reading& reading);
  void follow(Instant at);
  void note_visibility(const Reading& reading);
  void add_sample(const Sample& sample);

  Micros max_age_{0};
  bool is_on_ = false;
  std::optional<Instant> clock_stopped_at_;
  Connection connection_;
};

}  // namespace redlock::core
