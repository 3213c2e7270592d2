// Runs administration calls in virtual time, on nodes that implement NodeAdmin in memory.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "admin/access/node_admin.h"
#include "admin/locks/break_locks.h"

namespace redlock::admin {

using namespace std::chrono_literals;
using core::Millis;

struct NodeInMemory {
  struct Key {
    std::string owner;
    Millis until{0};
  };
  std::map<std::string, Key> keys;  // by the name of the lock
  core::Verification state;
  Millis delay{0};
  bool hangs = false;  // each request times out after 500 ms
  bool refuses_takeovers = false;
  bool refuses_probes = false;
  bool lacks_tables = false;
  int takeovers = 0;
  int probes = 0;
  std::map<std::string, Millis> freed;  // when `break` deleted each key
  // For the client's own requests, which reach only a node with the scheme `postgresql`:
  core::ReplyKind reply = core::ReplyKind::granted;
  Millis asked_at{-1};
  std::function<void(core::Verification&)> on_verify;  // empty: the guard gets no answer

  // ---- for changes of the nodes
  std::function<void(NodeProbe&)> on_probe;            // may change the answer
  std::function<std::optional<MarkAnswer>()> on_mark;  // an answer replaces the write
  bool refuses_writes = false;
  int refused_writes = 0;
  Millis clock_offset{0};
  std::optional<Millis> settles_until;
  std::vector<MarkOrder> marks;  // that were written
  Millis marked_at{-1};
  std::vector<Millis> listed_at;  // when write_voters() changed the list
  std::vector<core::IndexEntry> index;
  Cause index_error = Cause::none;
  std::vector<int> index_pages;  // the number of buckets in each page that was asked for
};

class BreakDriver : public testing::Test {
 public:
  static inline std::vector<NodeInMemory> nodes;
  // The time since the test began.
  static Millis now();
  static void at(Millis time, std::function<void()> event);

 protected:
  BreakDriver();

  // Replaces the three nodes with initialized, empty ones.
  void deploy(std::size_t count, const std::string& scheme = "redis");
  // Sets the lock's key on all nodes, and adds it to the locks that break_all() breaks.
  void hold(const std::string& name, Millis ttl);
  std::vector<expected<Break, Error>> break_all(const std::function<void(std::size_t)>& started = {});
  expected<Break, Error> break_one() { return break_lock(options, targets.at(0).name, call); }
  // When the first of the lock's keys was deleted, in milliseconds; -1 if none was.
  static Millis::rep freed_at(const std::string& name);

  ClientOptions options;
  BreakOptions call;
  std::vector<BreakTarget> targets;
};

}  // namespace redlock::admin
