// What a master shows of its replicas, as plain values. replica_group.h draws the conclusions.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "lock/core/base/server_id.h"

namespace redlock::core {

// The replicas that a master needs, so that together they are a majority of its group.
constexpr int required_replicas(int replicas) {
  return (replicas + 1) / 2;
}

// The *replica record*, which clients store on a master. Its replicas inherit it.
struct ReplicaRecord {
  std::uint16_t replicas = 0;  // the most that were ever seen together; never 0
  ServerId server;             // this and `history` identify the master that `syncs` refers to
  ServerId history;
  // Replication::syncs at a time since which a majority has followed that master, or its quarantine began.
  std::int64_t syncs = 0;

  friend constexpr bool operator==(const ReplicaRecord&, const ReplicaRecord&) = default;
};

// An order compares the record first, and does nothing unless it is the expected one.
struct RecordChange {
  enum class Reason : std::uint8_t {
    update,        // there are more replicas, or new links have joined a majority
    new_master,    // this and the following need a quarantine
    new_links,     // too few of the links are old
    unknown_ages,  // the same, but the server has refused to tell their ages
    by_operator    // replaces any record
  };

  Reason reason = Reason::update;
  std::optional<ReplicaRecord> expected{};
  std::optional<ReplicaRecord> next{};  // empty: the record is deleted

  [[nodiscard]] constexpr bool needs_quarantine() const { return reason != Reason::update; }
  friend constexpr bool operator==(const RecordChange&, const RecordChange&) = default;
};

// One connection of a replica to its master. A replica that returns makes a new link.
struct ReplicaLink {
  std::int64_t acknowledged = 0;
  bool is_online = false;  // false also for tools such as `redis-cli --rdb`, which cannot be promoted
  bool is_recent = false;  // the master has heard from it within the last seconds

  [[nodiscard]] constexpr bool follows() const { return is_online && is_recent; }
  friend constexpr bool operator==(const ReplicaLink&, const ReplicaLink&) = default;
};

// All fields have their defaults on a master without replicas, record and minimum.
struct Replication {
  std::vector<ReplicaLink> links{};  // those that show an offset, in the order of their arrival
  // The master's own offset. A hand-over message has only the links and the minimum.
  std::optional<std::int64_t> offset{};
  std::optional<std::int64_t> syncs{};  // counts the links ever made; read with or after `links`
  std::optional<ReplicaRecord> record{};
  bool is_record_corrupt = false;
  ServerId inherited{};  // the history that the server followed, if it received data before it was promoted
  // Of the links, if a prompt has asked for them. Empty if the server has refused.
  std::optional<std::vector<std::chrono::seconds>> ages{};
  bool has_minimum = false;  // min-replicas-to-write is in effect
  std::uint16_t good = 0;    // the replicas that count toward that minimum

  [[nodiscard]] int following() const {
    return static_cast<int>(std::ranges::count_if(links, &ReplicaLink::follows));
  }
  // Whether the server looks like a former master.
  [[nodiscard]] bool lacks_replicas() const {
    return (has_minimum && good == 0) || (record && following() < required_replicas(record->replicas));
  }
  friend bool operator==(const Replication&, const Replication&) = default;
};

}  // namespace redlock::core
