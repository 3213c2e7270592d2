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
#include "cli/output/commands.h"
#include "cli/output/guard_json.h"
#include "cli/system/text.h"
#include "redlock/duration.h"

namespace redlock::cli {

namespace {

using std::chrono::milliseconds;

Exit verdict(const admin::Status& status) {
  if (status.ready) return Exit::ok;
  const bool denied = std::any_of(status.nodes.begin(), status.nodes.end(), [](const auto& node) {
    return node.cause == Cause::authentication || node.cause == Cause::permission;
  });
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
    seen_at_ = clock_of_wall();
    if (screen_ != nullptr) {
      repaint();
      return std::nullopt;
    }
    const std::string text =
        output_.json
            ? status_json(*shown_)
            : fmt::format("{}\n{}\n", seen_at_, status_table(*shown_, 0, output_.colored(STDOUT_FILENO)));
    return output_.print(text) ? std::nullopt : std::optional(number(Exit::internal));
  }

  void repaint() override {
    if (screen_ == nullptr || !shown_) return;
    screen_->paint(fmt::format("redlock status at {}, refreshed every {}; ^C to quit\n\n{}", seen_at_,
                               format_duration(interval_),
                               status_table(*shown_, terminal_width(STDOUT_FILENO),
                                            output_.colored(STDOUT_FILENO), VerdictAt::start)));
  }

 private:
  const ClientOptions& client_;
  milliseconds interval_;
  Screen* screen_;  // nullptr: each status is printed below the last one
  Output& output_;
  std::string seen_at_;
  std::optional<expected<admin::StatusWithMasters, Error>> found_;
  std::optional<admin::StatusWithMasters> shown_;
};

int watch_status(const ClientOptions& client, milliseconds interval, Signals& signals, Output& output) {
  Screen screen(false);
  const bool painted = !output.json && Screen::is_possible();
  if (painted) screen.enter();
  StatusWatch status(client, interval, painted ? &screen : nullptr, output);
  return watch(status, screen, interval, signals);
}

}  // namespace

int status(const ClientOptions& client, const StatusArguments& arguments, Signals* signals, Output& output) {
  if (arguments.watch && signals != nullptr) return watch_status(client, *arguments.watch, *signals, output);
  const auto status = admin::status_with_masters(client);
  if (!status) return output.fail(failure(client, status.error()));
  const std::string text =
      output.json ? status_json(*status)
                  : status_table(*status, terminal_width(STDOUT_FILENO), output.colored(STDOUT_FILENO));
  return number(output.print(text) ? verdict(status->status) : Exit::internal);
}

}  // namespace redlock::cli
