// An answer to a client, in the types of Redis' protocol.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace redlock::keeper {

// An error begins with its code. Clients depend on the code; the rest is only for people.
enum class WireError : std::uint8_t { generic, no_quorum, max_ttl, no_script, other };

inline WireError code_of(std::string_view error) {
  const std::string_view code = error.substr(0, error.find(' '));
  if (code == "ERR") return WireError::generic;
  if (code == "NOQUORUM") return WireError::no_quorum;
  if (code == "MAXTTL") return WireError::max_ttl;
  return code == "NOSCRIPT" ? WireError::no_script : WireError::other;
}

struct Reply {
  enum class Kind : std::uint8_t {
    nil,
    nil_array,
    integer,
    status,
    error,
    bulk,
    array,
    map,
    push,
    several,
    boolean,
    real,
    pairs
  };

  Kind kind = Kind::nil;
  std::int64_t number = 0;        // for an integer or a boolean
  std::string text{};             // for a status, an error, a bulk string or a real
  std::vector<Reply> parts{};     // for an array; for a map: each key, followed by its value
  bool is_script_result = false;  // an error that a script has made up, as some do for a held lock

  static Reply nil() { return {}; }
  static Reply nil_array() { return {Kind::nil_array}; }  // differs from nil only in RESP2
  static Reply integer(std::int64_t number) { return {Kind::integer, number}; }
  static Reply status(std::string text) { return {Kind::status, 0, std::move(text)}; }
  static Reply ok() { return status("OK"); }
  // `text` begins with a code, as in "ERR wrong number of arguments".
  static Reply error(std::string text) { return {Kind::error, 0, std::move(text)}; }
  static Reply bulk(std::string text) { return {Kind::bulk, 0, std::move(text)}; }
  static Reply array(std::vector<Reply> parts) { return {Kind::array, 0, {}, std::move(parts)}; }
  static Reply map(std::vector<Reply> parts) { return {Kind::map, 0, {}, std::move(parts)}; }

  // RESP2 sends these as a bulk string and as a flat array.
  static Reply real(double number);
  static Reply pairs(std::vector<Reply> parts) { return {Kind::pairs, 0, {}, std::move(parts)}; }

  // A message that the client has subscribed to, not the answer to a command. RESP2 sends it as an array.
  static Reply push(std::vector<Reply> parts) { return {Kind::push, 0, {}, std::move(parts)}; }

  // Separate answers to one command, as SUBSCRIBE gives for its channels.
  static Reply several(std::vector<Reply> parts) { return {Kind::several, 0, {}, std::move(parts)}; }

  [[nodiscard]] bool is_push() const { return kind == Kind::push || kind == Kind::several; }
  [[nodiscard]] bool is_error() const { return kind == Kind::error; }
  [[nodiscard]] bool is_error(WireError code) const { return is_error() && code_of(text) == code; }
  friend bool operator==(const Reply&, const Reply&) = default;
};

// Appends the bytes of an answer. `version` is that of the protocol, 2 or 3.
void append(std::string& out, const Reply& reply, int version);

// Returns roughly how many bytes of memory an answer uses.
std::size_t size_of(const Reply& reply);

}  // namespace redlock::keeper
