// `redlock top`: the nodes, and below them the locks that are held, live. Each refresh, Top::look(), asks for
// the state of the nodes and of the locks whose names are known. New names come from a search that runs less
// often. If there are many locks, only the search reads all of them, and a refresh reads those on the screen.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <future>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/display/status_table.h"
#include "cli/display/table.h"
#include "cli/display/watch.h"
#include "cli/list/list_locks.h"
#include "cli/list/list_text.h"
#include "cli/parse/command.h"
#include "cli/system/advice.h"
#include "cli/system/synchronized.h"
#include "cli/system/text.h"
#include "cli/top/top_keys.h"
#include "cli/top/top_rows.h"
#include "cli/top/top_search.h"
#include "redlock/duration.h"

namespace redlock::cli {

namespace {

using std::chrono::milliseconds;

struct TopArguments {
  ListArguments list;
  std::chrono::milliseconds every;
};

// How long a refresh waits for a running search, so that it shows current names. Most searches end sooner.
constexpr milliseconds kSearchTimeout{300};

// What the latest search has found.
struct Known {
  bool complete = false;
  std::vector<LockName> names;           // if there are few locks
  std::optional<std::string> read_at{};  // set if there are many: the time of day when all were read
};

// What one call of Top::look() has fetched.
struct Seen {
  std::optional<admin::Status> status;
  std::optional<Known> known;  // set if a search has ended
  std::optional<HeldLocks> all;
  std::vector<LockName> asked;  // if `all` is not set: the locks that were looked at
  HeldLocks some;
  std::optional<Failure> failure;  // ends the CLI
};

class Top final : public Watched {
 public:
  Top(const ClientOptions& client, const TopArguments& arguments, Screen& screen, Output& output)
      : client_(client),
        every_(arguments.every),
        screen_(screen),
        output_(output),
        search_(client, arguments.list.pattern),
        rows_(arguments.list) {}

  void look() override {
    found_ = {};
    auto status = std::async(std::launch::async, [this] {
      return admin::status(client_, {.count_locks = false});  // the search counts them
    });
    if (auto searched = search_.next(kSearchTimeout)) take(std::move(*searched));
    if (!found_.failure && !found_.all) look_at_known();
    auto nodes = status.get();
    if (nodes)
      found_.status = std::move(*nodes);
    else
      found_.failure = failure(client_, nodes.error());
  }

  std::optional<int> show() override {
    if (found_.failure) {
      screen_.leave();
      return output_.fail(*found_.failure);
    }
    status_ = std::move(found_.status);
    if (found_.known) known_ = std::move(found_.known);
    if (found_.all)
      rows_.replace(std::move(*found_.all));
    else
      rows_.update(found_.asked, std::move(found_.some));
    seen_at_ = time_of_day();
    repaint();
    return std::nullopt;
  }

  void repaint() override {
    screen_.paint(picture());
    on_screen_.set(rows_.shown());
  }

  std::optional<int> type(std::string_view bytes) override {
    for (const Key key : keys_.read(bytes)) {
      if (key == Key::quit) {
        screen_.leave();
        return number(Exit::ok);
      }
      rows_.press(key);
    }
    repaint();
    return std::nullopt;
  }

 private:
  void take(expected<Searched, Error> searched) {
    if (!searched) {
      found_.failure = failure(client_, searched.error());
      return;
    }
    if (auto missing = incomplete_search(client_, searched->found);
        missing && missing->exit == number(Exit::denied))
      found_.failure = std::move(missing);
    found_.all = std::move(searched->locks);
    found_.known = {searched->found.complete, std::move(searched->found.names)};
    if (found_.all) found_.known->read_at = time_of_day();
  }

  void look_at_known() {
    const std::optional<Known>& known = found_.known ? found_.known : known_;
    if (!known) return;
    const bool many = known->read_at.has_value();
    if (many) found_.asked = on_screen_.get();
    auto locks = look_at_locks(client_, many ? found_.asked : known->names);
    if (!locks)
      found_.failure = failure(client_, locks.error());
    else if (many)
      found_.some = std::move(*locks);
    else
      found_.all = std::move(*locks);
  }

  static std::string remarks(const Known& known, bool colored) {
    const auto line = [colored](const std::string& text, Paint paint) {
      return "  " + painted(text, paint, colored) + "\n";
    };
    std::string text;
    if (!known.complete)
      text += line("too few nodes could be scanned, so this list may be incomplete", Paint::red);
    if (known.read_at)
      text += line("scanned at " + *known.read_at + "; only the visible rows are refreshed", Paint::dim);
    return text;
  }

  std::string picture() {
    const std::size_t width = terminal_width(STDOUT_FILENO);
    const std::size_t height = terminal_height(STDOUT_FILENO);
    const bool colored = output_.colored(STDOUT_FILENO);
    const std::string title = fmt::format("redlock top  {}  every {}, by {}", seen_at_,
                                          format_duration(every_), to_string(rows_.order()));
    std::string text = fmt::format("{:<42}q: quit  s: sort  space: scroll\n", title);
    if (!status_) return text + "\n  querying the nodes\n";
    // In a window with few lines, leave out the nodes to make room for the locks.
    text += short_status(*status_, width, colored, height < 16 ? NodeLines::hidden : NodeLines::shown) + "\n";
    if (!known_) return text + "  " + search_.progress() + "\n";
    return text + rows_.text(remarks(*known_, colored), width, height - std::min(height, count_lines(text)),
                             colored);
  }

  const ClientOptions& client_;
  const milliseconds every_;
  Screen& screen_;
  Output& output_;
  LockSearch search_;
  Keys keys_;
  Seen found_;                  // only the worker thread in look() uses it, until show() is called
  std::optional<Known> known_;  // changes only in show(), so both threads may read it
  std::optional<admin::Status> status_;
  LockRows rows_;
  std::string seen_at_ = time_of_day();
  Synchronized<std::vector<LockName>> on_screen_;
};

int top(const ClientOptions& client, const TopArguments& arguments, Signals& signals, Output& output) {
  ClientOptions silent = client;
  silent.log = nullptr;  // the screen shows which nodes fail, and log lines would garble it
  Screen screen(true);
  screen.enter();
  Top top(silent, arguments, screen, output);
  top.repaint();
  return watch(top, screen, arguments.every, signals);
}

Action prepare_top(const Input& input) {
  if (input.line.has("json") || ::isatty(STDIN_FILENO) == 0 || !Screen::is_possible())
    reject("top: an interactive terminal is required; use " + mentioned_redlock({"list"}) + " instead");
  return action(top, {read_list_arguments(input), input.interval("every", milliseconds{500})});
}

}  // namespace

extern const Command kTopCommand{
    .name = "top",
    .task = Task::inspection,
    .arguments = "[PATTERN]",
    .summary = "monitor nodes and locks interactively",
    .description =
        "Shows a live view of the nodes and held locks. Press q to quit, s to change the sort order, and "
        "the arrow keys or space bar to scroll.",
    .prepare = prepare_top};

}  // namespace redlock::cli
