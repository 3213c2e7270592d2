// Replays transcripts/*.txt on a real server whose clock stands still. So every reply, stored byte and TTL is
// compared exactly, also at the very millisecond in which something expires. transcripts/README.md describes
// the format.
#include <gtest/gtest.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <fstream>
#include <map>
#include <ostream>
#include <stdexcept>
#include <utility>

#include "lock/redis/hand_over_message.h"
#include "lock/redis/info.h"
#include "tests/lock/redis/scripts/named_scripts.h"
#include "tests/lock/redis/scripts/notation.h"
#include "tests/lock/redis/scripts/wire.h"
#include "tests/support/redis_server.h"

namespace redlock::redis {
namespace {

using notation::abbreviate;
using notation::expand;
using Texts = std::vector<std::string>;

struct Transcript {
  std::string name;
  Texts lines;
  friend std::ostream& operator<<(std::ostream& out, const Transcript& one) { return out << one.name; }
};

Texts lines_of_file(const std::filesystem::path& path) {
  Texts lines;
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);)
    if (!line.empty() && !line.starts_with('#')) lines.push_back(line);
  return lines;
}

std::vector<Transcript> read_transcripts() {
  std::vector<Transcript> all;
  for (const auto& file : std::filesystem::directory_iterator(REDLOCK_TRANSCRIPTS)) {
    if (file.path().extension() != ".txt") continue;
    for (const std::string& line : lines_of_file(file.path())) {
      if (!line.starts_with("== ")) {
        all.at(all.size() - 1).lines.push_back(line);
        continue;
      }
      std::string name = file.path().stem().string() + line.substr(2);
      std::ranges::replace_if(
          name, [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
      all.push_back({name, {}});
    }
  }
  std::ranges::sort(all, {}, &Transcript::name);
  return all;
}

// Servers differ in how they word errors.
std::string kind_of_error(const std::string& text) {
  for (const std::string bug : {"attempt to", "bad argument"})
    if (text.find(bug) != std::string::npos) return text;
  for (const std::string code : {"WRONGTYPE", "OOM", "REDLOCK_WATCH"})
    if (text.find(code) != std::string::npos) return "error " + code;
  return "error";
}

std::string reply_text(const Value& value) {
  if (value.type == Value::Type::error) return kind_of_error(value.text);
  if (value.type == Value::Type::nil) return "nil";
  if (value.type == Value::Type::integer) return abbreviate(std::to_string(value.integer));
  if (value.type != Value::Type::array) return '"' + abbreviate(value.text) + '"';
  std::string text;
  for (const Value& item : value.items) text += (text.empty() ? "" : ", ") + reply_text(item);
  return "[" + text + "]";
}

std::string message_text(const std::string& bytes) {
  const auto heard = read_hand_over(bytes);
  if (!heard) return abbreviate(bytes);
  std::string text = heard->key + " for " + abbreviate(heard->hand_over.token.to_string()) + ", fencing " +
                     abbreviate(std::to_string(heard->hand_over.fencing)) + ", share " +
                     std::to_string(static_cast<int>(heard->hand_over.share));
  if (heard->hand_over.skipped != 0) text += ", skipped " + std::to_string(heard->hand_over.skipped);
  if (heard->reading) {
    const Cause failed = heard->reading->failed;
    text += failed == Cause::none         ? ", check"
            : failed == Cause::unverified ? ", unreadable check"
                                          : ", refused check";
  }
  return heard->receipted_spaces.empty() ? text : text + ", receipt";
}

// The lines of a value. The first record of a queue has no line feed if it consists of dashes.
Texts records_of(const std::string& value) {
  Texts records;
  for (std::size_t at = 0; at < value.size(); at += records.back().size()) {
    const bool is_blank = value.compare(at, kQueueRecord, std::string(kQueueRecord, '-')) == 0;
    const std::size_t end = std::min(value.find('\n', at), value.size());
    records.push_back(value.substr(at, is_blank ? kQueueRecord : end + 1 - at));
  }
  return records;
}

std::string value_text(const std::string& value, const std::string& before) {
  if (abbreviate(value).size() <= 80) return " \"" + abbreviate(value) + '"';
  const Texts records = records_of(value);
  const Texts old = records_of(before);
  std::string text;
  for (auto at = records.begin(); at != records.end();) {
    const auto from = std::ranges::find(old, *at);
    const auto same = std::mismatch(at, records.end(), from, old.end()).first - at;
    const auto first = from - old.begin() + 1;
    text += "\n    ";
    text += same < 3 ? abbreviate(*at)
                     : "former records " + std::to_string(first) + " to " + std::to_string(first + same - 1);
    at += same < 3 ? 1 : same;
  }
  return text;
}

class ServerTranscripts : public testing::TestWithParam<Transcript> {
 protected:
  static void SetUpTestSuite() {
    const Texts settings = test::server_is_before(7, 0) ? Texts{} : Texts{"enable-debug-command local"};
    server_ = new test::RedisServer(
        {.durable = false, .password = {}, .settings = settings, .clock_shim = REDLOCK_CLOCK_SHIM});
  }
  static void TearDownTestSuite() { delete std::exchange(server_, nullptr); }

  ServerTranscripts() {
    server_->stop_clock(now_);
    play("DEBUG SET-ACTIVE-EXPIRE 0");  // in Redis 8, it may delete a key during its last millisecond
    for (const char* line : {"CONFIG SET maxmemory 0", "CONFIG SET maxmemory-policy noeviction",
                             "CONFIG RESETSTAT", "FLUSHALL", "ACL SETUSER script reset on nopass ~* +@all"})
      play(line);
    admin_.command(
        {"ACL", "SETUSER", "script", "allchannels"});  // an error before Redis 6.2, which needs none
    client_.command({"AUTH", "script", "any"});
  }
  // A later transcript must not find this subscriber, however late the server notices the closed connection.
  void TearDown() override { admin_.command({"CLIENT", "KILL", "TYPE", "pubsub"}); }

  // Executes a line, and returns the indented lines that follow it in the transcript.
  std::string play(const std::string& line) {
    const Texts words = notation::split_words(line);
    if (std::isupper(static_cast<unsigned char>(line[0])) != 0) {
      const Value reply = send(admin_, words);
      EXPECT_NE(reply.type, Value::Type::error) << line << ": " << reply.text;
    } else if (words[0] == "wait") {
      server_->stop_clock(now_ += core::Millis{std::stoll(words.at(1))});
    } else if (words[0] == "listen") {
      send(subscriber_, {"SUBSCRIBE", "redlock:line:<id:" + words.at(1) + ">"});
    } else if (words[0] == "given") {
      prepare({words.begin() + 1, words.end()});
    } else {
      return words[0] == "counted" ? observe({words.begin() + 1, words.end()}, true) : observe(words, false);
    }
    return "";
  }

 private:
  using Keys = std::map<std::string, std::pair<std::string, std::int64_t>>;  // value and TTL

  static Value send(Wire& wire, Texts words) {
    for (std::string& word : words) word = expand(word);
    return wire.command({words.begin(), words.end()});
  }

  // `call` is a script's name, perhaps a client's name, and the arguments that differ from the defaults.
  Value run(const Texts& call) {
    static const Texts signatures = lines_of_file(REDLOCK_TRANSCRIPTS "/signatures");
    const auto signature =
        std::ranges::find_if(signatures, [&](auto& line) { return line.starts_with(call[0] + " "); });
    if (signature == signatures.end()) throw std::invalid_argument("no script is called " + call[0]);
    std::string client = "A";
    std::map<std::string, std::string> given;
    for (const std::string& word : Texts(call.begin() + 1, call.end())) {
      const auto equals = word.find('=');
      (equals == std::string::npos ? client : given[word.substr(0, equals)]) = word.substr(equals + 1);
    }
    const Texts parameters = notation::split_words(*signature);
    Texts words{"EVAL", std::string(named_scripts().at(call[0])->text()), parameters.at(1)};
    for (const std::string& parameter : Texts(parameters.begin() + 2, parameters.end())) {
      const auto equals = parameter.find('=');
      const auto other = given.extract(parameter.substr(0, equals));
      if (!other && equals == std::string::npos) continue;
      std::string value = other ? other.mapped() : parameter.substr(equals + 1);
      if (const auto at = value.find('@'); at != std::string::npos) value.replace(at, 1, client);
      words.push_back(expand(value));
    }
    if (!given.empty()) throw std::invalid_argument(call[0] + " has no argument " + given.begin()->first);
    return client_.command({words.begin(), words.end()});
  }

  void prepare(Texts call) {
    const std::string clients = call.at(1);
    const auto dots = clients.find("..");
    if (dots == std::string::npos) {
      const Value reply = run(call);
      EXPECT_NE(reply.type, Value::Type::error) << reply.text;
      messages();
      return;
    }
    for (int client = std::stoi(clients); client <= std::stoi(clients.substr(dots + 2)); ++client) {
      call[1] = std::to_string(client);
      prepare(call);
    }
  }

  std::string observe(const Texts& call, bool counts_commands) {
    const Keys before = keys();
    const std::int64_t commands = counts_commands ? commands_so_far() : 0;
    Value reply = run(call);
    const auto own_message = take_own_message(reply);
    std::string text = "  " + reply_text(reply);
    // One INFO and the EVAL are the test's own.
    if (counts_commands) text += " with " + std::to_string(commands_so_far() - commands - 2) + " commands";
    text += "\n";
    if (own_message) text += "  in the reply: " + message_text(*own_message) + "\n";
    const Keys after = keys();
    for (const auto& [key, now] : after) {
      const auto old = before.find(key);
      if (old != before.end() && old->second == now) continue;
      const std::string old_value = old != before.end() ? old->second.first : "";
      text +=
          "  " + abbreviate(key) + (now.second < 0 ? " without ttl" : " ttl " + std::to_string(now.second));
      text += (old != before.end() && old_value == now.first ? "" : value_text(now.first, old_value)) + "\n";
    }
    for (const auto& [key, old] : before)
      if (!after.contains(key)) text += "  " + abbreviate(key) + " deleted\n";
    return text + messages();
  }

  std::int64_t commands_so_far() {
    return std::stoll(
        std::string(info_field(admin_.command({"INFO", "stats"}).text, "total_commands_processed")));
  }

  Keys keys() {
    Keys found;
    const Value names = admin_.command({"KEYS", "*"});
    const bool shows_floor = GetParam().name.starts_with("floor");
    for (const Value& key : names.items)
      if (shows_floor || !key.text.starts_with("redlock:fence:redlock:"))
        found[key.text] = {admin_.command({"GET", key.text}).text,
                           admin_.command({"PTTL", key.text}).integer};
    return found;
  }

  std::string messages() {
    std::string text;
    for (Value got = subscriber_.command({"PING"}); got.items.size() == 3; got = subscriber_.read())
      text += "  message to " + abbreviate(got.items[1].text.substr(kQueuePrefix.size())) + ": " +
              message_text(got.items[2].text) + "\n";
    return text;
  }

  static inline test::RedisServer* server_ = nullptr;
  core::Micros now_ = notation::kStart;
  Wire admin_{server_->port()};
  Wire client_{server_->port()};
  Wire subscriber_{server_->port()};
};

TEST_P(ServerTranscripts, Match) {
  std::string expected;
  std::string actual;
  for (const std::string& line : GetParam().lines) {
    const bool needs_7 = line == "since 7";
    if (needs_7 && test::server_is_before(7, 0)) GTEST_SKIP() << "it needs Redis 7";
    const bool needs_old = line == "before 7.2";
    if (needs_old && !test::server_is_before(7, 2)) GTEST_SKIP() << "it needs an unlimited list of errors";
    expected += line + "\n";
    if (!line.starts_with(' ')) actual += line + "\n" + (needs_7 || needs_old ? "" : play(line));
  }
  EXPECT_EQ(actual, expected) << "\nWhat happened:\n" << actual << "End of " << GetParam();
}

INSTANTIATE_TEST_SUITE_P(Lua, ServerTranscripts, testing::ValuesIn(read_transcripts()),
                         [](const auto& one) { return one.param.name; });

}  // namespace
}  // namespace redlock::redis
