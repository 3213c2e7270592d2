// Reads the parts that the URLs of Redis servers and of databases have in common. The functions remove what they
// have read, or return the fault as one line without any part of the URL, since that may be the password.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "redlock/node_url.h"

namespace redlock::options {

using Fault = std::optional<std::string>;

// Decodes %xx. `what` names the part in the error.
Fault decode(std::string_view part, std::string_view what, std::string& out);

// Writes %xx for every byte but letters, digits, dots, dashes and underscores.
std::string encoded(std::string_view text);

// Returns nothing unless the text consists of digits and the number is at most `max`.
std::optional<std::uint32_t> parse_number(std::string_view digits, std::uint32_t max);

std::string lower(std::string_view text);

// Returns the parts between the separators, also empty ones.
std::vector<std::string_view> split_at(std::string_view text, char separator);

// `words` is a list with blanks between its words.
bool has_word(std::string_view words, std::string_view word);

// Reads true, 1, on, yes and their opposites, in lower case.
std::optional<bool> truth_of(const std::string& plain);

// Reads user:password.
Fault parse_login(std::string_view login, NodeUrl& url);

// Reads the user and password before the @. Removes them from `authority`, the part of the URL before the path.
Fault take_login(std::string_view& authority, NodeUrl& url);

Fault parse_port(std::string_view digits, std::uint16_t& out);

// Reads host and port into `out`. If the text has no port, out.port does not change.
Fault parse_endpoint(std::string_view endpoint, NodeUrl::Endpoint& out);

// Whether the text has the form host:port or [address]:port, which is short for a redis:// URL.
bool is_host_and_port(std::string_view text);

// Returns what follows the hosts and ports: the rest of the URL from the first '/', '?' or '#' on.
std::string_view after_authority(std::string_view text);

}  // namespace redlock::options
