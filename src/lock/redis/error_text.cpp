// Finds the cause of a server's error reply. Redis begins errors with a code (`OOM command not allowed ...`).
// If the error occurred inside a script, other text comes before the code. That text differs between major
// versions of Redis.
#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include "lock/redis/codec.h"
#include "lock/redis/info.h"
#include "lock/redis/scripts.h"
#include "redlock/name.h"

namespace redlock::redis {
namespace {

constexpr std::size_t kMaxTextChars = 200;

constexpr std::array<std::pair<std::string_view, Cause>, 16> kCodes{{
    {"NOAUTH", Cause::authentication},
    {"WRONGPASS", Cause::authentication},
    {"NOPERM", Cause::permission},
    {"DENIED", Cause::permission},  // protected mode: only local clients, until a password is set
    {"READONLY", Cause::read_only},
    {"LOADING", Cause::loading},
    {"OOM", Cause::out_of_memory},
    {"MISCONF", Cause::misconfigured},
    {"WRONGTYPE", Cause::wrong_type},
    {"MASTERDOWN", Cause::master_down},
    {"NOREPLICAS", Cause::misconfigured},  // fewer replicas than min-replicas-to-write
    {"NOMASTERLINK", Cause::master_down},
    {"MOVED", Cause::no_owner},
    {"ASK", Cause::no_owner},
    {"TRYAGAIN", Cause::no_owner},
    {"CLUSTERDOWN", Cause::no_owner},
}};

// Errors that have only the general code `ERR`. They are recognized by the text after it.
constexpr std::array<std::pair<std::string_view, Cause>, 11> kPhrases{{
    {"max number of clients", Cause::max_clients},
    {"invalid password", Cause::authentication},  // reply to AUTH before Redis 6
    {"Client sent AUTH, but no password", Cause::authentication},
    {"AUTH <password> called without", Cause::authentication},
    {"invalid username-password", Cause::authentication},
    // Errors for a command that a script may not run, or that the server lacks:
    {"The user executing the script", Cause::permission},                  // Redis 6.0 to 7.0
    {"ACL failure in script", Cause::permission},                          // Redis 7.2 and later, Valkey
    {"This Redis command is not allowed from script", Cause::permission},  // some managed services
    {"This Valkey command is not allowed from script", Cause::permission},
    {"Unknown Redis command called from", Cause::permission},
    {"Unknown command called from", Cause::permission},  // Valkey 8
}};

bool is_code_at(std::string_view text, std::string_view code) {
  return text.starts_with(code) && (text.size() == code.size() || text[code.size()] == ' ');
}

Cause cause_of_code(std::string_view text) {
  for (const auto& [code, cause] : kCodes)
    if (is_code_at(text, code)) return cause;
  return Cause::other;
}

Cause cause_of_phrase(std::string_view text) {
  for (const auto& [phrase, cause] : kPhrases)
    if (text.starts_with(phrase)) return cause;
  return Cause::other;
}

// Returns the text of the script whose hash is in the error, or an empty one.
std::string_view script_in(std::string_view error_text) {
  for (const Script* script : {&kExtendScript, &kReleaseScript, &kRemoveScript, &kKeepScript, &kCountScript,
                               &kRaiseScript, &kExtendFencedScript, &kEnterScript, &kLookScript, &kJoinScript,
                               &kExtendShareScript, &kReleaseShareScript, &kOrderScript})
    for (const Script* variant : {script, &script->for_node(Tag("any"))})
      if (error_text.find(variant->sha1()) != std::string_view::npos) return variant->text();
  return {};
}

}  // namespace

Cause cause_of_error(std::string_view error_text) {
  while (error_text.starts_with('-')) error_text.remove_prefix(1);
  if (const auto cause = cause_of_code(error_text); cause != Cause::other) return cause;
  constexpr std::string_view kPlace = "@user_script";
  if (is_code_at(error_text, "ERR")) {
    error_text.remove_prefix(std::string_view("ERR").size());
    while (error_text.starts_with(' ')) error_text.remove_prefix(1);
    if (const auto cause = cause_of_phrase(error_text); cause != Cause::other) return cause;
    // Before Redis 7, an error in a script reads: "ERR Error running script (call to f_<sha>):
    // @user_script:3: @user_script: 3: -READONLY You ...".
    if (!error_text.starts_with("Error running script")) return Cause::other;
  } else if (!error_text.starts_with(kPlace)) {  // this prefix begins errors that a script caught by pcall
    return Cause::other;
  }
  const auto place = error_text.rfind(kPlace);
  if (place == std::string_view::npos) return Cause::other;
  error_text.remove_prefix(place + kPlace.size());
  error_text.remove_prefix(std::min(error_text.find_first_not_of(": 0123456789-"), error_text.size()));
  const auto cause = cause_of_code(error_text);
  return cause == Cause::other ? cause_of_phrase(error_text) : cause;
}

// Redis, its forks, and proxies in front of them phrase that differently.
bool is_unknown_command(std::string error_text) {
  std::ranges::transform(error_text, error_text.begin(), [](unsigned char c) { return std::tolower(c); });
  return std::ranges::any_of(std::array{"unknown", "unsupported", "not supported", "disabled"},
                             [&](const char* word) { return error_text.find(word) != std::string::npos; });
}

bool lacks_command(const std::string& error_text) {
  const Cause cause = cause_of_error(error_text);
  return cause == Cause::permission || (cause == Cause::other && is_unknown_command(error_text));
}

// The server gives only the script's hash and the number of the line.
void name_script_command(std::string& error_text) {
  constexpr std::string_view kLine = "@user_script:", kCall = "redis.call('";
  const auto at = error_text.find(kLine);
  const bool is_denied = error_text.find("can't run this command") != std::string::npos;
  if (at == std::string::npos || (!is_denied && error_text.find("command called from") == std::string::npos))
    return;
  std::string_view number = std::string_view(error_text).substr(at + kLine.size());
  int line = parse_number<int>(number.substr(0, number.find_first_of(".:"))).value_or(0);
  std::string_view text = script_in(error_text);
  for (; line > 1 && !text.empty(); --line)
    text.remove_prefix(std::min(text.find('\n'), text.size() - 1) + 1);
  text = text.substr(0, text.find('\n'));
  std::string names;
  for (auto call = text.find(kCall); line == 1 && call != std::string_view::npos; call = text.find(kCall)) {
    text.remove_prefix(call + kCall.size());
    (names += names.empty() ? "" : " or ") += text.substr(0, text.find('\''));
  }
  if (error_text.find("script: on @") != std::string::npos)  // Valkey 9.1 omits the hash
    names = "the server does not say which; locks need GET, SET, DEL, PTTL, PEXPIRE and TIME";
  if (names.empty()) return;
  error_text = (is_denied ? "ERR The user executing the script can't run this command: "
                          : "ERR Unknown Redis command called from script: ") +
               names;
}

std::string clean_text(std::string_view text) {
  constexpr std::string_view kCut = "...";
  std::string out;
  bool space = false;
  for (const char c : text.substr(0, kMaxTextChars + 1)) {
    if (c == ' ' || (c >= '\t' && c <= '\r')) {
      space = !out.empty();
      continue;
    }
    if (space) out += ' ';
    space = false;
    out += printable(std::string_view(&c, 1));
  }
  if (text.size() > kMaxTextChars || out.size() > kMaxTextChars) {
    out.resize(std::min(out.size(), kMaxTextChars - kCut.size()));
    out += kCut;
  }
  return out;
}

}  // namespace redlock::redis
