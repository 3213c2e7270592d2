// The command SCAN. A call reads a page of names from the nodes (key_search.h), and returns those for which
// EXISTS would be true. Calls run one at a time, so that they cannot crowd out the requests for locks.
//
// The position on several nodes does not fit into 64 bits. So a cursor is a random number under which the
// agent remembers it. Any connection may use a cursor, even repeatedly, but only with the same agent.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "agent/server/base/names.h"
#include "agent/server/key_policy.h"
#include "agent/server/key_search.h"

namespace redlock::agent {

class Scans {
 public:
  // With `has_old_server`, SCAN is refused, since it would miss the locks that only that server has.
  Scans(keeper::Nodes& nodes, keeper::Operations& operations, net::UvHost& host, const ClientOptions& client,
        bool has_old_server)
      : nodes_(nodes), operations_(operations), search_(host, client), has_old_server_(has_old_server) {}

  // `policy` must exist as long as `operations`, whose backlog may use it after the reply.
  void execute(const Arguments& args, std::uint32_t database, const KeyPolicy& policy, OnReply answer);
  // Deletes every key that SCAN would find in this database, or in all of them.
  void flush(std::optional<std::uint32_t> database, OnReply answer);

 private:
  // The names that an iteration has already checked. Each lock is on several nodes, but should be returned
  // once. Forgetting them only causes duplicates, which Redis allows too.
  struct Checked {
    std::unordered_set<std::string> names;
    std::size_t bytes = 0;
  };
  struct Cursor {
    KeySearch::Position position;
    Checked checked;
    bool is_used = false;
    std::list<std::uint64_t>::iterator place;  // in `open_` or `used_`
  };
  struct Call {
    std::uint64_t cursor = 0;
    std::string pattern = "*";
    std::optional<std::string> type{};  // in upper case
    std::uint32_t database = 0;
    const KeyPolicy* policy = nullptr;
    OnReply answer{};
    bool deletes = false;
    bool has_all_databases = false;

    KeySearch::Step step{};
    std::vector<LockPlace> unchecked{};
    std::size_t checking = 0;
    std::vector<std::string> found{};
    std::optional<std::string> error{};
  };

  static std::optional<std::string> parse(const Arguments& args, Call& call);
  void enqueue(Call call);
  void start();
  void on_step(expected<KeySearch::Step, std::string> step);
  void check_names();
  void finish(Reply reply);
  std::uint64_t next_cursor(Call& call);
  Checked take_checked(Cursor& cursor);
  void forget_oldest(std::list<std::uint64_t>& cursors);

  keeper::Nodes& nodes_;
  keeper::Operations& operations_;
  KeySearch search_;
  const bool has_old_server_;
  std::deque<Call> calls_;  // the first one runs
  std::unordered_map<std::uint64_t, Cursor> cursors_;
  // The oldest come first. Used cursors are kept apart, so that a fast iteration cannot evict a slow one.
  std::list<std::uint64_t> open_;
  std::list<std::uint64_t> used_;
  std::size_t checked_bytes_ = 0;  // of all cursors
};

}  // namespace redlock::agent
