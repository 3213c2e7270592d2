// Proves that enough old links (replica_group.h) still follow a master, and so that no successor has taken
// its place (rule S18 in docs/internals/protocol.md). The master's own view of its replicas cannot show that:
// it dates an acknowledgement when it reads it, so after a hang it trusts replicas that left long ago.
//
// Each check is a *sample*: when the client sent it, and the master's offset. Once a replica has acknowledged
// a greater offset, it has received a write that was made after that time. The master was therefore
// *followed* then.
//
// One object serves one node, and keeps nothing from one connection to the next.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "lock/core/guard/replica_group.h"
#include "lock/core/vote/judge.h"

namespace redlock::core {

// A check that the client sends for the sake of the proof. Replicas acknowledge once a second, and a WAIT
// before the check makes them do so at once. Its result is no evidence.
struct Prompt {
  enum class Kind : std::uint8_t {
    sample,        // without WAIT
    after_write,   // waits for `replicas` to acknowledge this connection's writes, if there are any
    without_write  // waits for more replicas than exist, so that the master has to write a request to them
  };

  Kind kind = Kind::sample;
  int replicas = 0;
  bool reads_ages = false;  // after the check
};

struct PromptAnswer {
  enum class Wait : std::uint8_t { done, denied, failed };  // `denied`: not permitted, or an unknown command

  Wait wait = Wait::done;
  Reading reading{};
};

class ReplicaProof {
 public:
  // A proof holds only within one term. Each quarantine is a term of its own, and so is the time after it: a
  // proof from before its end would not show that the majority has lasted throughout.
  struct Term {
    ServerId history;
    bool is_settling = false;
    Millis settles_at{0};
    friend constexpr bool operator==(const Term&, const Term&) = default;
  };
  // A vote that grants or extends a lease.
  struct Grant {
    Term term;
    Instant arrived;
    bool starts_lease = false;
  };
  enum class Verdict : std::uint8_t { accepted, awaited, rejected };

  // A busy client reads thousands of offsets before a replica acknowledges one, so it keeps only some.
  static constexpr Micros kSampleEvery{250000};
  // Without WAIT, a waiting vote has to poll for the next acknowledgement.
  static constexpr Micros kPollEvery{50000};
  // After this time, WAIT is tried again, so that running clients benefit from a new permission.
  static constexpr Micros kDeniedFor{60000000};

  // How long after a master was followed its votes may arrive. The grace of whichever client makes the
  // successor settle must be longer, so a longer grace of this client allows no more.
  static constexpr Micros max_age(Millis grace) {
    return std::clamp(Micros{grace} - Micros{2000000}, Micros{6000000}, Micros{10000000});
  }
  // An older link had lasted for a whole quarantine at the time of any valid proof. Ages are whole seconds.
  static constexpr Micros old_age(Millis max_ttl, Millis grace) {
    return settle_time(max_ttl, grace) + max_age(grace) + Micros{1000000};
  }

  ReplicaProof() = default;
  // `is_on` is false with the URL parameter replica_proof=off.
  ReplicaProof(Millis max_ttl, Millis grace, bool is_on)
      : max_age_(max_age(grace)), old_age_(old_age(max_ttl, grace)), is_on_(is_on) {}

  // ---- events
  void disconnected() { connection_ = {}; }
  void verified(const Verification& found);
  // Call this with each check that answers a request, in order.
  void add(const Reading& reading);
  void wait_denied(Instant sent) { connection_.denied_at = sent; }
  // Our clock stood still, so all earlier times are older than they seem.
  void clock_stopped(Instant now);

  // ---- verdicts, as of the latest reading
  [[nodiscard]] const ReplicaGroup& group() const { return connection_.group; }
  [[nodiscard]] bool is_needed() const { return group().state() != ReplicaGroup::State::alone; }
  [[nodiscard]] GroupReport report() const;
  // For a grant whose check is the latest reading.
  [[nodiscard]] Grant grant(bool starts_lease) const {
    return {connection_.term, connection_.received, starts_lease};
  }
  [[nodiscard]] Verdict judge(const Grant& grant) const;
  // Why a grant that is not accepted does not count.
  [[nodiscard]] NodeVerdict objection() const;
  [[nodiscard]] Proof proof(const Grant& grant) const { return Proof(judge(grant) == Verdict::accepted); }
  [[nodiscard]] Proof proof_of_latest(bool starts_lease) const {
    return is_needed() ? proof(grant(starts_lease)) : Proof(true);
  }
  // `check` is the reading in the hand-over message. It has no record, so the latest one applies.
  [[nodiscard]] Proof proof_of_hand_over(const Reading& check) const;
  [[nodiscard]] Micros round_trip() const { return elapsed(connection_.sent, connection_.received); }

  // ---- what to send
  // Whether votes that are requested now should come with a prompt.
  [[nodiscard]] bool is_due(Instant now) const;
  // Whether a prompt should follow a verification, because a quarantine or a holder's grace may begin only
  // with its answer.
  [[nodiscard]] bool is_urgent() const;
  // `is_repeated` says that no write of this client is left to acknowledge. Empty if only time can help.
  [[nodiscard]] std::optional<Prompt> prompt(bool is_repeated, Instant now) const;
  [[nodiscard]] bool is_denied(Instant now) const;

 private:
  struct Sample {
    Instant sent;
    std::int64_t offset = 0;
    std::int64_t syncs = 0;
  };
  // What one server has shown since the client connected to it.
  struct Connection {
    ServerId server;
    bool has_won_tie = false;  // so it may well be a former master, and no exemption applies
    std::optional<Instant> denied_at;
    // ---- from the latest reading
    Instant sent;
    Instant received;
    bool is_master = false;
    Term term;
    Millis settling_left{0};
    std::int64_t syncs = 0;
    std::optional<ReplicaRecord> record;
    ReplicaGroup group;
    // ---- since the term began
    std::vector<Sample> samples;                // that the old links have not passed yet, by their offsets
    std::optional<Sample> proven;               // the latest that they have passed
    std::optional<RecordChange> pending_break;  // only a prompt can find it, but a verification orders it
  };

  [[nodiscard]] bool applies_to(const Reading& reading) const;
  [[nodiscard]] bool covers(Instant arrived, bool starts_lease) const;
  [[nodiscard]] bool predates_clock_stop(Instant at) const;
  [[nodiscard]] std::optional<RecordChange> change() const;
  void forget_samples();
  void pass_samples(std::int64_t confirmed_offset);
  void add_sample(const Sample& sample);

  Micros max_age_{0};
  Micros old_age_{0};
  bool is_on_ = false;
  std::optional<Instant> clock_stopped_at_;
  Connection connection_;
};

}  // namespace redlock::core
