#include "lock/redis/cluster/tagged.h"

#include <algorithm>
#include <array>
#include <utility>

#include "lock/core/base/assert.h"
#include "lock/redis/guard_wire.h"
#include "lock/redis/info.h"
#include "lock/redis/resp.h"
#include "lock/redis/scripts.h"

namespace redlock::redis {
namespace {

// A command whose words `first` to `last` get the tag.
struct KeyPlaces {
  std::string_view command;
  std::size_t first;
  std::size_t last;
  std::string_view sharded{};  // the command to send instead
};
constexpr std::size_t kAllWords = SIZE_MAX;
constexpr std::array<KeyPlaces, 10> kKeyPlaces{{{"SET", 1, 1},
                                                {"MGET", 1, kAllWords},
                                                {"GET", 1, 1},
                                                {"PTTL", 1, 1},
                                                {"PEXPIRE", 1, 1},
                                                {"DEL", 1, kAllWords},
                                                {"TYPE", 1, 1},
                                                {"SCAN", 3, 3},  // SCAN cursor MATCH pattern
                                                {"PUBLISH", 1, 1, "SPUBLISH"},
                                                {"SUBSCRIBE", 1, 1, "SSUBSCRIBE"}}};

struct SlotScript {
  explicit SlotScript(const Script& of) : plain(of), text(slot_script_text(of.text())), tagged(text) {}
  const Script& plain;
  const std::string text;
  const Script tagged;
};

// Returns null for a hash or text of no script. Like the scripts, these objects are never destroyed.
const Script* slot_script(std::string_view word, bool full_script) {
  static const auto& all = *new std::vector<const SlotScript*>([] {
    std::vector<const SlotScript*> made;
    for (const auto script :
         {release_script,       remove_script,        extend_script,      count_script,
          extend_fenced_script, enter_script,         value_write_script, value_release_script,
          value_read_script,    value_overdue_script, value_index_script, raise_script,
          join_script,          extend_share_script,  keep_script,        look_script,
          take_over_script,     trim_script,          repair_script,      voters_script,
          release_batch_script})
      made.push_back(new SlotScript(script()));
    return made;
  }());
  for (const SlotScript* one : all)
    if (word == (full_script ? one->plain.text() : one->plain.sha1())) return &one->tagged;
  REDLOCK_ASSERT(!full_script);  // a script is missing above
  return nullptr;
}

// Removes a line such as "$3" from `resp`, and returns its number.
std::size_t take_count(std::string_view& resp) {
  std::size_t count = 0;
  std::size_t at = 1;
  for (; resp[at] != '\r'; ++at) count = count * 10 + static_cast<std::size_t>(resp[at] - '0');
  resp.remove_prefix(at + 2);
  return count;
}

}  // namespace

std::string slot_script_text(std::string_view text) {
  static constexpr std::pair<std::string_view, std::string_view> kChanges[] = {
      {":' .. KEYS[1]", ":' .. KEYS[1]:sub(#tag + 1)"},
      {":' .. KEYS[i]", ":' .. KEYS[i]:sub(#tag + 1)"},
      {"#KEYS[1]) .. KEYS[1]", "#KEYS[1] - #tag) .. KEYS[1]:sub(#tag + 1)"},  // in a hand-over message
      {"'redlock:", "tag .. 'redlock:"},
      {"'PUBLISH'", "'SPUBLISH'"},
      {"'replication', 'stats'", "'replication', 'stats', 'errorstats'"}};
  std::string made(text);
  for (const auto& [from, to] : kChanges)
    for (auto at = made.find(from); at != std::string::npos; at = made.find(from, at + to.size()))
      made.replace(at, from.size(), to);
  return made == text ? made : "local tag = string.match(KEYS[1], '^{.-}')\n" + made;
}

Tagged::Tagged(std::string_view tag) : prefix_("{" + std::string(tag) + "}") {
  std::string check;
  rewrite(check_commands(Sections::joined), check);
  check_ = std::move(check);
}

void Tagged::rewrite(std::string_view commands, std::string& out) {
  const std::string_view check = check_commands(Sections::joined);
  while (!commands.empty()) {
    if (!check_.empty() && commands.starts_with(check)) {
      out += check_;
      commands.remove_prefix(check.size());
      continue;
    }
    const std::string_view from = commands;
    words_.resize(take_count(commands));
    for (std::string_view& word : words_) {
      const std::size_t size = take_count(commands);
      word = commands.substr(0, size);
      commands.remove_prefix(size + 2);
    }
    append(from.substr(0, from.size() - commands.size()), out);
  }
}

void Tagged::append(std::string_view original, std::string& out) {
  const std::string_view command = words_.front();
  KeyPlaces places{command, 1, 0};
  if (command == "EVAL" || command == "EVALSHA") {
    const bool full_script = command == "EVAL";
    if (const Script* script = slot_script(words_[1], full_script))
      words_[1] = full_script ? script->text() : script->sha1();
    places = {command, 3, 2 + parse_number<std::size_t>(words_[2]).value_or(0)};
  } else if (command == "INFO" && words_.back() == "stats") {
    if (words_.size() == 2) words_.emplace_back("commandstats");  // a verification
    words_.emplace_back("errorstats");
  } else if (const auto* found = std::ranges::find(kKeyPlaces, command, &KeyPlaces::command);
             found != kKeyPlaces.end()) {
    places = *found;
    if (!found->sharded.empty()) words_.front() = found->sharded;
  } else {
    out += original;
    return;
  }
  append_header(out, '*', words_.size());
  for (std::size_t i = 0; i < words_.size(); ++i) {
    const bool is_key = i >= places.first && i <= places.last;
    append_word(out, Joined{is_key ? std::string_view(prefix_) : std::string_view(), words_[i]});
  }
}

}  // namespace redlock::redis
