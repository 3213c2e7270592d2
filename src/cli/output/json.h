// The JSON that several commands share. With --json, each result is one line, and later versions only add
// fields. Include this header only where JSON is written: nlohmann/json.hpp takes long to compile.
// ordered_json prints the fields in the order in which the source lists them.
#pragma once

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/system/terminal_text.h"
#include "redlock/admin.h"
#include "redlock/error.h"

namespace redlock::cli {

using Json = nlohmann::ordered_json;

// Returns the JSON as one line. Replaces bytes that are not valid UTF-8, since an invalid byte would make
// dump() throw.
inline std::string line(const Json& json) {
  return for_terminal(json.dump(-1, ' ', false, Json::error_handler_t::replace), TextKind::json) + "\n";
}

// Turns the library's terms into identifiers: "already gone" becomes already_gone.
inline std::string identifier(std::string_view term) {
  std::string text(term);
  std::replace(text.begin(), text.end(), ' ', '_');
  return text;
}

inline Json text_or_null(const std::string& text) {
  return text.empty() ? Json(nullptr) : Json(text);
}

// Returns a time since 1970 in the form 2026-12-23T03:12:44.018Z (RFC 3339).
inline std::string utc_time(std::chrono::milliseconds since_1970) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(since_1970);
  return fmt::format("{:%FT%T}.{:03}Z", fmt::gmtime(seconds.count()), (since_1970 - seconds).count());
}

inline double in_milliseconds(std::chrono::microseconds time) {
  return static_cast<double>(time.count()) / 1000.0;
}

template <class Value>
Json value_or_null(const std::optional<Value>& value) {
  return value ? Json(*value) : Json(nullptr);
}

inline Json time_or_null(std::optional<std::chrono::milliseconds> time) {
  return time ? Json(time->count()) : Json(nullptr);
}

// Returns {"host", "program", "pid", "since", "held_ms", "note"}, or null if the holder is not known.
Json holder(const std::optional<admin::HolderInfo>& who);

// Returns [{"token", "permit", "time_left_ms", "holder"}, ...].
Json holders(const std::vector<admin::Holder>& all);

// Returns [{"node", "vote", "ms", "error"}, ...]. The error is null for a grant.
Json reports(const std::vector<NodeReport>& nodes);

// Returns {"node", "state", "owner", "type", "time_left_ms", "ms", "error"}. Bytes that are not printable
// ASCII are written as \xNN.
Json node_key(const admin::NodeKey& key);

// {"name", "token", "validity_ms", "nodes": [{"node", "vote", "ms", "error"}]}. The error is null for a
// grant. If the lease has a fencing token, there is also the number "fencing_token".
std::string lease_json(std::string_view name, std::string_view token, std::chrono::milliseconds validity,
                       const std::vector<NodeReport>& nodes, std::optional<std::uint64_t> fence = {});

// Returns the reason for a node's vote, such as "held" or "permission: NOPERM ...". Empty for a grant.
std::string why(Cause cause, std::string_view text);

}  // namespace redlock::cli
