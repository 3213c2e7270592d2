// Finds the cause of a server's error reply. Redis begins errors with a code (`OOM command not allowed ...`).
// If the error occurred inside a script, other text comes before the code. That text differs between major
// versions of Redis.
#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include "lock/redis/codec.h"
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
constexpr std::array<std::pair<std::string_view, Cause>, 9> kPhrases{{
    {"max number of clients", Cause::max_clients},
    {"invalid password", Cause::authentication},  // reply to AUTH before Redis 6
    {"Client sent AUTH, but no password", Cause::authentication},
    {"AUTH <password> called without", Cause::authentication},
    {"invalid username-password", Cause::authentication},
    // Errors for a missing permission inside a script:
    {"The user executing the script", Cause::permission},                  // Redis 6.0 to 7.0
    {"ACL failure in script", Cause::permission},                          // Redis 7.2 and later, Valkey
    {"This Redis command is not allowed from script", Cause::permission},  // some managed services
    {"This Valkey command is not allowed from script", Cause::permission},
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
