#include "commands.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>

#include "event.h"

namespace redlock::chaos {
namespace {

using verify::Command;
using Kind = Command::Kind;
using Answer = Command::Answer;

std::optional<Command> command_of(const Event& event, const std::string& client) {
  static const std::map<std::string, Kind> kinds{
      {"take", Kind::take}, {"get", Kind::get}, {"extend", Kind::extend}, {"release", Kind::release}};
  const auto kind = kinds.find(event.kind);
  if (kind == kinds.end() || event.name.empty()) return std::nullopt;
  return Command{.kind = kind->second,
                 .who = client + ">" + event.to,
                 .name = event.name,
                 .value = event.value,
                 .next = event.value,
                 .ttl = Us{event.ttl_us},
                 .sent = event.at(),
                 .answered = event.at()};
}

void note_answer(Command& command, const Event& event) {
  command.answered = event.at();
  if (event.result == "yes") command.answer = Answer::yes;
  if (event.result == "no") command.answer = Answer::no;
  if (command.kind == Kind::get) command.value = event.value;
}

std::optional<std::string> read_file(const std::filesystem::path& path, std::vector<Command>& commands) {
  std::ifstream in(path, std::ios::binary);
  if (!in) return path.string() + " cannot be read";
  std::map<std::int64_t, std::size_t> places;  // by the number of the command
  std::string line;
  for (int number = 1; std::getline(in, line) && !in.eof(); ++number) {  // a line without an end is torn
    const Event event = read_event(line).value_or(Event{});
    const auto command = event.e == "sent" ? command_of(event, path.stem().string()) : std::nullopt;
    if (command && event.t >= 0) {
      places[event.id] = commands.size();
      commands.push_back(*command);
    } else if (event.e == "answered" && event.t >= 0 && places.contains(event.id)) {
      note_answer(commands[places[event.id]], event);
    } else {
      return path.string() + ":" + std::to_string(number) + ": neither a command nor the answer to one";
    }
  }
  return std::nullopt;
}

// A free lock may be refused while another take is under way. The keys of a take without a definite answer
// may stay until they expire, which may be late.
void excuse_refusals(std::vector<Command>& commands) {
  std::map<std::string, std::vector<Command*>> takes;
  std::ranges::stable_sort(commands, {}, &Command::sent);
  for (Command& command : commands)
    if (command.kind == Kind::take) takes[command.name].push_back(&command);
  for (const auto& [name, list] : takes) {
    Us busy_until = Us::min();
    for (std::size_t i = 0; i < list.size(); ++i) {
      Command& take = *list[i];
      const bool meets_next = i + 1 < list.size() && list[i + 1]->sent <= take.answered;
      take.meets_keys = take.answer == Answer::no && (take.sent <= busy_until || meets_next);
      busy_until =
          std::max(busy_until, take.answered + (take.answer == Answer::unknown ? 2 * take.ttl : Us{0}));
    }
  }
}

}  // namespace

expected<std::vector<Command>, std::string> read_commands(const std::string& directory) {
  std::vector<Command> commands;
  std::error_code fault;
  for (const auto& entry : std::filesystem::directory_iterator(directory, fault))
    if (auto wrong = read_file(entry.path(), commands)) return unexpected<std::string>(std::move(*wrong));
  if (fault && fault != std::errc::no_such_file_or_directory)
    return unexpected<std::string>(directory + ": " + fault.message());
  excuse_refusals(commands);
  return commands;
}

}  // namespace redlock::chaos
