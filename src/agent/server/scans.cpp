#include "agent/server/scans.h"

#include <utility>

#include "admin/base/pattern.h"
#include "redlock/name.h"

namespace redlock::agent {
namespace {

constexpr std::size_t kMaxWaitingScans = 10'000;
constexpr std::size_t kMaxOpenCursors = 4096;
constexpr std::size_t kMaxUsedCursors = 1024;
constexpr std::size_t kMaxCheckedBytes = 32U << 20U;
constexpr std::size_t kBytesOfACheckedName = 80;  // in addition to its text
// So many locks are read at once, which delays other requests to a node by about a millisecond.
constexpr std::size_t kReadsAtOnce = 64;
// JavaScript clients convert a cursor to a double.
constexpr std::uint64_t kCursorMask = (std::uint64_t{1} << 52U) - 1;

// Returns the text with which the names of all matching locks begin. The nodes get no other part of the
// pattern, since a complex one would block them. In database 0, a key such as db1:x has a prefix, too.
std::string start_of_names(std::uint32_t database, const std::string& pattern) {
  const std::string start = admin::common_start(pattern);
  return database == 0 && start.starts_with("db") ? "db" : LockPlace{database, start}.name();
}

}  // namespace

std::optional<std::string> Scans::parse(const Arguments& args, Call& call) {
  const auto cursor = parse_number<std::uint64_t>(args[1]);
  if (!cursor) return "ERR invalid cursor";
  call.cursor = *cursor;
  for (std::size_t i = 2; i < args.size(); i += 2) {
    const std::string option = i + 1 < args.size() ? upper(args[i]) : "";
    if (option == "MATCH") {
      call.pattern = args[i + 1];
    } else if (option == "TYPE") {
      call.type = upper(args[i + 1]);
    } else if (option != "COUNT" || parse_number<std::int64_t>(args[i + 1]).value_or(0) < 1) {
      return "ERR syntax error; expected SCAN cursor [MATCH pattern] [COUNT positive-number] [TYPE type]";
    }
  }
  if (call.pattern.size() <= LockName::kMaxBytes) return std::nullopt;
  return "ERR a pattern is limited to " + std::to_string(LockName::kMaxBytes) + " bytes";
}

void Scans::execute(const Arguments& args, std::uint32_t database, const KeyPolicy& policy, OnReply answer) {
  if (args.size() < 2) return answer(wrong_number(args));
  Call call{.database = database, .policy = &policy};
  if (auto error = parse(args, call)) return answer(Reply::error(std::move(*error)));
  if (has_old_server_)
    return answer(Reply::error(
        "ERR SCAN is not available with --also; send it to the old server, which has all locks"));
  call.answer = std::move(answer);
  enqueue(std::move(call));
}

void Scans::flush(std::optional<std::uint32_t> database, OnReply answer) {
  enqueue({.database = database.value_or(0),
           .answer = std::move(answer),
           .deletes = true,
           .has_all_databases = !database});
}

void Scans::enqueue(Call call) {
  if (calls_.size() >= kMaxWaitingScans)
    return call.answer(Reply::error("ERR too many SCAN commands are waiting; try again later"));
  calls_.push_back(std::move(call));
  if (calls_.size() == 1) nodes_.later([this] { start(); });
}

void Scans::start() {
  const Call& call = calls_.front();
  const auto cursor = cursors_.find(call.cursor);
  if (call.cursor != 0 && cursor == cursors_.end())
    return finish(
        Reply::error("ERR invalid cursor: it has expired, or is from another agent; start again with 0"));
  search_.step(start_of_names(call.database, call.pattern),
               call.cursor == 0 ? call.step.next : cursor->second.position,
               [this](expected<KeySearch::Step, std::string> step) { on_step(std::move(step)); });
}

void Scans::on_step(expected<KeySearch::Step, std::string> step) {
  if (!step) {
    // The waiting calls would each wait for the same timeouts.
    for (const Call& call : std::exchange(calls_, {})) call.answer(Reply::error(step.error()));
    return;
  }
  Call& call = calls_.front();
  call.step = std::move(*step);
  const auto cursor = cursors_.find(call.cursor);
  for (const std::string& name : call.step.names) {
    if (cursor != cursors_.end() && cursor->second.checked.names.contains(name)) continue;
    LockPlace place = LockPlace::of(name);
    if ((call.has_all_databases || place.database == call.database) && place.name() == name &&
        LockName::make(name))
      call.unchecked.push_back(std::move(place));
  }
  check_names();
}

// Each name gets a program of its own, so that a lock whose state is unclear delays no other. Patterns are
// matched there too, because Operations limits how long programs may keep the event loop busy.
void Scans::check_names() {
  Call& call = calls_.front();
  for (; !call.error && !call.unchecked.empty() && call.checking < kReadsAtOnce; call.unchecked.pop_back()) {
    const Arguments command{call.deletes ? "DEL" : "TYPE", call.unchecked.back().key};
    const auto read_type = [deletes = call.deletes, pattern = call.pattern, policy = call.policy,
                            command](Transaction& keys) {
      const bool is_wanted = deletes || (admin::matches(pattern, command[1]) && !policy->refusal(command));
      return is_wanted ? keys.execute(command) : Reply::status("none");
    };
    ++call.checking;
    operations_.start({{command[1]}, call.unchecked.back().database, read_type},
                      [this, &call, key = command[1]](const Reply& type, auto /*good_until*/) {
                        --call.checking;
                        if (type.is_error()) {
                          call.error = type.text;
                        } else if (type.text != "none" && (!call.type || upper(type.text) == *call.type)) {
                          call.found.push_back(key);
                        }
                        check_names();
                      });
  }
  if (call.checking > 0) return;
  if (call.error) return finish(Reply::error(*call.error));
  if (call.deletes) return call.step.is_last ? finish(Reply::ok()) : nodes_.later([this] { start(); });
  std::vector<Reply> keys;
  for (std::string& key : call.found) keys.push_back(Reply::bulk(std::move(key)));
  finish(Reply::array({Reply::bulk(std::to_string(next_cursor(call))), Reply::array(std::move(keys))}));
}

void Scans::finish(Reply reply) {
  const OnReply answer = std::move(calls_.front().answer);
  calls_.pop_front();
  if (!calls_.empty()) nodes_.later([this] { start(); });
  answer(std::move(reply));
}

// The checked names move on to the next cursor. So a client that repeats a call gets all its keys again.
std::uint64_t Scans::next_cursor(Call& call) {
  Checked checked;
  if (const auto previous = cursors_.find(call.cursor); previous != cursors_.end()) {
    Cursor& cursor = previous->second;
    checked = take_checked(cursor);
    used_.splice(used_.end(), std::exchange(cursor.is_used, true) ? used_ : open_, cursor.place);
    if (used_.size() > kMaxUsedCursors) forget_oldest(used_);
  }
  if (call.step.is_last) return 0;
  for (const std::string& name : call.step.names)
    if (checked.bytes < kMaxCheckedBytes && checked.names.insert(name).second)
      checked.bytes += kBytesOfACheckedName + name.size();
  if (open_.size() == kMaxOpenCursors) forget_oldest(open_);
  for (auto at = open_.begin(); at != open_.end() && checked_bytes_ + checked.bytes > kMaxCheckedBytes; ++at)
    take_checked(cursors_.at(*at));
  checked_bytes_ += checked.bytes;
  std::uint64_t number = 0;
  while (number == 0 || cursors_.contains(number)) number = nodes_.random().token.low & kCursorMask;
  cursors_.emplace(number, Cursor{std::move(call.step.next), std::move(checked), false,
                                  open_.insert(open_.end(), number)});
  return number;
}

Scans::Checked Scans::take_checked(Cursor& cursor) {
  checked_bytes_ -= cursor.checked.bytes;
  return std::exchange(cursor.checked, {});
}

void Scans::forget_oldest(std::list<std::uint64_t>& cursors) {
  take_checked(cursors_.at(cursors.front()));
  cursors_.erase(cursors.front());
  cursors.pop_front();
}

}  // namespace redlock::agent
