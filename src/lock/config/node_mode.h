// The parameters dev=true and guard=off, which every kind of node accepts. They apply to the whole client.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lock/config/text/url_parts.h"
#include "redlock/node_url.h"
#include "redlock/options.h"

namespace redlock::options {

enum class Mode : std::uint8_t {
  standard,     // GuardOptions::enabled decides
  development,  // dev=true (rule I6)
  unguarded     // guard=off
};

bool is_mode_parameter(std::string_view name);

// Reads such parameters of one node.
class ModeReader {
 public:
  // Stores the mode in NodeUrl::parameters. Returns the text that follows the parameter's name in the error.
  ParseError take_mode(std::string_view name, std::string_view value, NodeUrl& url);

 private:
  std::optional<bool> dev_;
  std::optional<bool> guard_;
};

// Warns of text that was probably pasted wrongly: a prefix with invisible characters, and dev= or guard= that
// has become part of a path or of another value. Such a client may not share its locks with the others.
std::vector<std::string> pasted_text_warnings(std::string_view prefix, const std::vector<NodeUrl>& urls);

Mode mode_of(const NodeUrl& url);
// The nodes must have been split. Unless they all have the same mode, validate() refuses them.
Mode mode_of(const ClientOptions& options);
inline bool is_development(const ClientOptions& options) {
  return mode_of(options) == Mode::development;
}

// Returns the URLs with what a command must know of their login: the user, and whether it needs a password.
std::vector<NodeUrl> with_login_hints(std::vector<NodeUrl> urls, const ClientOptions& options);
// The commands that remove the guard's mark from these nodes, without redlock's CLI. They contain no
// password.
std::string unmark_commands(const std::vector<NodeUrl>& urls);
// Why a development client does not use these nodes, and how to convert them.
std::string conversion_advice(const std::vector<NodeUrl>& urls);
// What to do about the quarantine of nodes that may be new.
std::string first_contact_advice(const std::vector<NodeUrl>& urls);

inline constexpr std::string_view kDevelopmentWarning =
    "development mode (dev=true): a restart or flush of the nodes frees held locks, so never use it in "
    "production";

}  // namespace redlock::options
