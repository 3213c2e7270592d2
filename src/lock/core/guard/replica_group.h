// A master votes only while a majority of its group has followed it without a break since its quarantine
// began (rule S18 in docs/internals/protocol.md). The *group* is the master and the most replicas that it or
// its predecessors ever had. A replica follows one master at a time, so two masters never both have a
// majority. And a replica that returns makes a new link, so a master that lost its majority cannot hide that.
//
// This class compares one reading with the replica record. It tells which links are *old*, that is, known to
// have joined while the majority lasted, and how the record must change. Whether the old links still follow
// is the business of replica_proof.h.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "lock/core/guard/guard_facts.h"

namespace redlock::core {

class ReplicaGroup {
 public:
  enum class State : std::uint8_t {
    alone,       // the master needs no replicas
    recorded,    // the record fits
    doubted,     // too few links are old by the count, but their ages may still show it
    broken,      // too few links are old
    grown,       // the record lacks replicas, or there is none yet
    new_master,  // the record is that of another server or history
    hidden,      // the server does not show its links, offsets or count
    corrupt      // the record has an invalid value
  };
  struct Rules {
    Micros old_age{0};       // a link of a greater age is old in any case
    bool needs_one = false;  // even a master that never had a replica needs one
  };

  ReplicaGroup() = default;
  // `reading` must be a successful check of the master `server`.
  ReplicaGroup(const Reading& reading, ServerId server, const Rules& rules);

  [[nodiscard]] State state() const { return state_; }
  // These three count replicas.
  [[nodiscard]] int size() const { return size_; }
  [[nodiscard]] int needed() const { return needed_; }
  [[nodiscard]] int following() const { return following_; }
  // The offset that the needed number of old links have acknowledged, or 0.
  [[nodiscard]] std::int64_t confirmed_offset() const { return confirmed_offset_; }

  // Whether the count of new links leaves too few old ones, whatever their ages have shown.
  [[nodiscard]] bool needs_ages() const { return needs_ages_; }

  // Whether no proof can be had until the servers change.
  [[nodiscard]] bool is_refused() const {
    return state_ == State::hidden || state_ == State::corrupt || following_ < needed_;
  }
  // Says why there is no proof, and gives the cure.
  [[nodiscard]] std::string describe() const;

  // The record that describes this master as it is now.
  [[nodiscard]] std::optional<ReplicaRecord> current() const;
  // What must be stored before votes count. A doubted group needs nothing yet.
  [[nodiscard]] std::optional<RecordChange> change() const;

 private:
  void count_old_links(const Replication& shown, Micros old_age);

  State state_ = State::alone;
  int size_ = 0;
  int needed_ = 0;
  int following_ = 0;
  std::int64_t confirmed_offset_ = 0;
  bool needs_ages_ = false;
  bool are_ages_refused_ = false;
  std::optional<ReplicaRecord> stored_;
  ReplicaRecord current_;
};

// What the guard must know of a node's group, as of the same reading.
struct GroupReport {
  bool is_followed = true;  // the proof is given, or the node needs none
  bool is_refused = false;
  std::optional<RecordChange> change{};
};

}  // namespace redlock::core
