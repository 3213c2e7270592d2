#include "agent/server/base/journal.h"

#include <utility>

#include "redlock/name.h"

namespace redlock::agent {

void Journal::on_answer(const Reply& reply, bool is_quiet, Clock::time_point now) {
  constexpr std::size_t kMaxQuoted = 600;
  if (reply.is_script_result) return void(++statistics_.commands.at(Statistics::nil));
  const bool is_nil = reply.kind == Reply::Kind::nil || reply.kind == Reply::Kind::nil_array;
  const bool is_down = reply.is_error(keeper::WireError::no_quorum);
  const bool is_too_long = reply.is_error(keeper::WireError::max_ttl);
  ++statistics_.commands.at(is_down            ? Statistics::no_quorum
                            : is_too_long      ? Statistics::max_ttl
                            : reply.is_error() ? Statistics::refused
                            : is_nil           ? Statistics::nil
                                               : Statistics::ok);
  if (!reply.is_error() || is_quiet || reply.is_error(keeper::WireError::no_script)) return;
  // Some libraries hide the refusal of a TTL, so other errors must not crowd it out of the log.
  const Kind kind = is_down ? no_quorum : is_too_long ? max_ttl : refused;
  write(kind, now, [&] { return "replied with " + printable(reply.text.substr(0, kMaxQuoted)); });
}

void Journal::on_lost(const std::string& name, std::string_view why, Clock::time_point now) {
  ++statistics_.lost;
  write(lost, now, [&] { return "lost the lock '" + printable(name) + "': " + std::string(why); });
}

void Journal::on_release_dropped(const std::string& name, Clock::time_point now) {
  write(dropped, now, [&] {
    return "could not repeat a failed command on " + keeper::quoted_key(name) +
           ". If it was a release and the lock stays held, use 'redlock break'";
  });
}

void Journal::on_turned_away(std::string_view why, Clock::time_point now) {
  write(turned_away, now, [&] { return "closed a connection: " + std::string(why); });
}

void Journal::on_misuse(Misuse misuse, const std::string& command, Clock::time_point now) {
  if (!log_ || now < next_warning_[misuse]) return;
  next_warning_[misuse] = now + kMisusePeriod;
  const char* const problem =
      misuse == Misuse::cache
          ? " looks like a cache write, but the agent treats every key as a lock, and refuses to overwrite "
            "one "
            "with a shorter TTL."
          : " looks like a counter or rate limiter, but the agent returns a fencing token, not a count.";
  // Lower levels are shown only with -v.
  log_(LogLevel::error,
       command + problem +
           " Send non-lock data to a Redis server, and restrict the agent to lock keys with --keys");
}

void Journal::write(Kind kind, Clock::time_point now, const std::function<std::string()>& line) {
  if (!log_) return;
  Limit& limit = limits_.at(kind);
  if (limit.written == 0 || now - limit.since >= kPeriod) limit = {now, 0, limit.left_out};
  if (++limit.written > kLines) {
    limit.written = kLines + 1;
    ++limit.left_out;
    return;
  }
  const std::uint64_t left_out = std::exchange(limit.left_out, 0);
  log_(LogLevel::error,
       line() + (left_out == 0 ? "" : " (" + std::to_string(left_out) + " similar messages suppressed)"));
}

}  // namespace redlock::agent
