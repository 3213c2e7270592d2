#include "agent/server/messages/signal_waits.h"

#include <chrono>
#include <cmath>

#include "agent/keeper/state/number.h"

namespace redlock::agent {
namespace {

constexpr Millis kAskAgain{500};
// A wait without a limit ends after this time, and its library then tries the lock again. It would otherwise
// wait for ever if the lock expires, if a program that uses the library releases it, or if an agent dies
// before it has set the signal.
constexpr Millis kWithoutLimit{2000};
constexpr double kMaxSeconds = 1e9;

}  // namespace

void SignalWaits::wait(std::uint64_t client, std::uint32_t database, const Arguments& args, OnReply answer) {
  if (args.size() < 3) return answer(wrong_number(args));
  const auto seconds = keeper::parse_fraction(args.back());
  if (!seconds || !(std::abs(*seconds) <= kMaxSeconds))
    return answer(Reply::error("ERR timeout is not a float or out of range"));
  if (*seconds < 0) return answer(Reply::error("ERR timeout is negative"));
  const Arguments keys(args.begin() + 1, args.end() - 1);
  const Id id{client, ++numbers_};
  Wait& wait = waits_.try_emplace(id, nodes_).first->second;
  wait.answer = std::move(answer);
  const auto limit = std::chrono::ceil<Millis>(std::chrono::duration<double>(*seconds));
  wait.end = nodes_.now() + (limit == Millis{0} ? kWithoutLimit : limit);
  wait.program = {keys, database, [keys](Transaction& transaction) {
                    for (const std::string& key : keys)
                      if (Reply found = transaction.execute({"LPOP", key}); found != Reply::nil())
                        return found.is_error() ? found : Reply::array({Reply::bulk(key), std::move(found)});
                    return Reply::nil_array();
                  }};
  for (const std::string& key : keys) by_name_.emplace(LockPlace{database, key}.name(), id);
  try_once(id);
}

void SignalWaits::try_once(Id id) {
  Wait& wait = waits_.at(id);
  wait.is_signalled = std::exchange(wait.is_trying, true);
  if (wait.is_signalled) return;
  wait.alarm.clear();
  operations_.start(wait.program,
                    [this, id](Reply reply, auto /*good_until*/) { on_tried(id, std::move(reply)); });
}

void SignalWaits::on_tried(Id id, Reply reply) {
  const auto found = waits_.find(id);
  if (found == waits_.end()) return;
  Wait& wait = found->second;
  const core::Instant now = nodes_.now();
  if (reply != Reply::nil_array() || core::passed(wait.end, now)) return remove(id)(std::move(reply));
  wait.is_trying = false;
  if (wait.is_signalled) return try_once(id);
  wait.alarm.set(core::sooner(wait.end, now + kAskAgain, now), [this, id] { try_once(id); });
}

void SignalWaits::on_signal(const std::string& name) {
  for (auto at = by_name_.lower_bound({name, {}}); at != by_name_.end() && at->first == name; ++at)
    try_once(at->second);
}

OnReply SignalWaits::remove(Id id) {
  const auto wait = waits_.extract(id);
  const Program& program = wait.mapped().program;
  for (const std::string& key : program.keys) by_name_.erase({LockPlace{program.database, key}.name(), id});
  return std::move(wait.mapped().answer);
}

void SignalWaits::end(std::uint64_t client) {
  for (auto at = waits_.lower_bound({client, 0}); at != waits_.end() && at->first.first == client;)
    remove((at++)->first);
}

}  // namespace redlock::agent
