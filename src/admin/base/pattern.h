// The patterns by which administration searches for locks. They are those of Redis: `*` stands for any
// characters, `?` for one, `[abc]`, `[a-z]` and `[^a]` for one of a set. A backslash makes the next character
// an ordinary one. Characters are bytes.
#pragma once

#include <string>
#include <string_view>

namespace redlock::admin {

// Returns the pattern that finds the keys with this prefix whose rest matches `rest`. Characters of the
// prefix that have a meaning in patterns are escaped.
std::string key_pattern(std::string_view prefix, std::string_view rest = "*");

// Returns whether the whole `text` matches. Only databases need this: a Redis server matches patterns itself.
bool matches(std::string_view pattern, std::string_view text);

// Returns the literal prefix of the pattern, with which every matching text begins.
std::string common_start(std::string_view pattern);

}  // namespace redlock::admin
