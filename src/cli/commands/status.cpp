// `redlock status`, once or repeatedly. Without a terminal, --watch prints each status below the last one.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "cli/display/status_table.h"
#include "cli/display/table.h"
#include "cli/display/watch.h"
#include "cli/output/json.h"
#include "cli/parse/command.h"
#include "cli/system/name_text.h"
#include "cli/system/text.h"
#include "lock/config/node_mode.h"
#include "redlock/duration.h"

namespace redlock::cli {

namespace {

using std::chrono::milliseconds;

template <class Rep, class Period>
Json milliseconds_or_null(std::optional<std::chrono::duration<Rep, Period>> time) {
  return time ? Json(std::chrono::duration<double, std::milli>(*time).count()) : Json(nullptr);
}

Json long_locks_json(const admin::LongLocks& locks) {
  Json longest = Json::array();
  for (const admin::LongLock& lock : locks.longest)
    longest.push_back({{"key", shown_name(lock.key)},
                       {"name", text_or_null(shown_name(lock.name))},
                       {"time_left_ms", time_or_null(lock.time_left)}});
  return {{"count", locks.count},
          {"complete", locks.complete},
          {"error", text_or_null(locks.error)},
          {"longest", longest}};
}

// Unknown values are null. A slot also has "master", if that is known.
std::string status_json(const admin::StatusWithMasters& found, bool is_development) {
  const admin::Status& status = found.status;
  Json nodes = Json::array();
  for (const admin::NodeStatus& node : status.nodes) {
    const bool clock = node.clock_offset.has_value();
    nodes.push_back(
        {{"node", node.node},
         {"state", identifier(to_string(node.state))},
         {"settling_left_ms", time_or_null(node.settling_left)},
         {"version", text_or_null(node.version)},
         {"role", text_or_null(node.role)},
         {"run_id", text_or_null(node.run_id)},
         {"clock_offset_ms", milliseconds_or_null(node.clock_offset)},
         {"clock_uncertainty_ms",
          clock ? milliseconds_or_null(std::optional(node.clock_uncertainty)) : Json(nullptr)},
         {"round_trip_ms", milliseconds_or_null(node.round_trip)},
         {"uptime_s", node.uptime ? Json(node.uptime->count()) : Json(nullptr)},
         {"locks", value_or_null(node.locks)},
         {"more_locks", node.more_locks},
         {"error", text_or_null(why(node.state == admin::GuardState::mismatched ? Cause::none : node.cause,
                                    node.text))},
         {"product", text_or_null(node.product)}});
  }
  for (std::size_t i = 0; i < found.masters.size(); ++i)
    if (!found.masters[i].empty()) nodes[i]["master"] = found.masters[i];
  Json json = {{"ready", status.ready},
               {"ready_in_ms", time_or_null(status.ready_in)},
               {"quorum", status.quorum},
               {"voting", status.voting},
               {"leaving", text_or_null(status.leaving)},
               {"joining", text_or_null(status.joining)},
               {"nodes", nodes}};
  if (is_development) json["dev"] = true;
  if (status.long_locks.count > 0 || !status.long_locks.error.empty())
    json["long_locks"] = long_locks_json(status.long_locks);
  return line(json);
}

Exit status_exit(const admin::Status& status) {
  if (status.ready) return Exit::ok;
  const bool denied = std::ranges::any_of(status.nodes, is_denied, &admin::NodeStatus::cause);
  return denied && !status.ready_in ? Exit::denied : Exit::no_quorum;
}

class StatusWatch final : public Watched {
 public:
  StatusWatch(const ClientOptions& client, milliseconds interval, Screen* screen, Output& output)
      : client_(client), interval_(interval), screen_(screen), output_(output) {}

  void look() override { found_ = admin::status_with_masters(client_); }

  std::optional<int> show() override {
    if (!*found_) {
      if (screen_ != nullptr) screen_->leave();
      return output_.fail(failure(client_, found_->error()));
    }
    shown_ = std::move(**found_);
    seen_at_ = time_of_day();
    if (screen_ != nullptr) {
      repaint();
      return std::nullopt;
    }
    const std::string text = output_.json
                                 ? status_json(*shown_, is_development_)
                                 : fmt::format("{}\n{}\n", seen_at_,
                                               status_table(*shown_, 0, output_.colored(STDOUT_FILENO),
                                                            VerdictAt::end, is_development_));
    return output_.print(text) ? std::nullopt : std::optional(number(Exit::internal));
  }

  void repaint() override {
    if (screen_ == nullptr || !shown_) return;
    screen_->paint(fmt::format(
        "redlock status at {}, refreshed every {}; ^C to quit\n\n{}", seen_at_, format_duration(interval_),
        status_table(*shown_, terminal_width(STDOUT_FILENO), output_.colored(STDOUT_FILENO), VerdictAt::start,
                     is_development_)));
  }

 private:
  const ClientOptions& client_;
  const bool is_development_ = options::is_development(client_);
  milliseconds interval_;
  Screen* screen_;  // nullptr: each status is printed below the last one
  Output& output_;
  std::string seen_at_;
  std::optional<expected<admin::StatusWithMasters, Error>> found_;
  std::optional<admin::StatusWithMasters> shown_;
};

int watch_status(const ClientOptions& client, const milliseconds& interval, Signals& signals,
                 Output& output) {
  Screen screen(false);
  const bool painted = !output.json && Screen::is_possible();
  if (painted) screen.enter();
  StatusWatch status(client, interval, painted ? &screen : nullptr, output);
  return watch(status, screen, interval, signals);
}

int print_status(const ClientOptions& client, Output& output) {
  const auto status = admin::status_with_masters(client);
  if (!status) return output.fail(failure(client, status.error()));
  const bool is_development = options::is_development(client);
  const std::string text = output.json
                               ? status_json(*status, is_development)
                               : status_table(*status, terminal_width(STDOUT_FILENO),
                                              output.colored(STDOUT_FILENO), VerdictAt::end, is_development);
  return output.finish(text, status_exit(status->status));
}

Action prepare_status(const Input& input) {
  if (!input.line.text("watch")) return SimpleAction(print_status);
  return action(watch_status, input.interval("watch", milliseconds{100}));
}

}  // namespace

extern const Command kStatusCommand{
    .name = "status",
    .task = Task::monitoring,
    .summary = "show node states and quorum",
    .description =
        "Shows each node's version, state, latency, clock offset and number of locks. Exits with 0 if a "
        "quorum can vote, and with 69 otherwise. Also lists long locks, which outlast the quarantine. Only "
        "agents up to version 0.8 grant them."
        "\n\n  ready          can vote on lock requests"
        "\n  settling       quarantined until any locks it may have lost have expired"
        "\n  unmarked       new or emptied; will be quarantined"
        "\n  changed        restart, promotion or eviction detected; will be quarantined"
        "\n  evicting       may evict keys undetected: set maxmemory-policy noeviction"
        "\n  mismatched     deployment settings differ from this client's or are corrupt"
        "\n  replica        not a master, so it cannot vote"
        "\n  same server    two URLs point to the same server"
        "\n  joining        will vote when 'redlock replace' finishes"
        "\n  not listed     was replaced, or was never a voting member"
        "\n  refused, unreachable"
        "\n                 could not be queried, refuses writes, or lacks replicas",
    .footer = "CLOCK is the node's clock minus this host's clock. Columns that do not fit are omitted.",
    .prepare = prepare_status};

}  // namespace redlock::cli
