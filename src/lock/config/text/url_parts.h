// Reads the parts that the URLs of Redis servers and of databases have in common. The functions remove what
// they have read, or return the error as one line without any part of the URL, since that may be the
// password.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "redlock/node_url.h"

namespace redlock::options {

using ParseError = std::optional<std::string>;

// Decodes %xx. `what` names the part in the error.
ParseError decode(std::string_view part, std::string_view what, std::string& out);

// Writes %xx for every byte but letters, digits, dots, dashes and underscores.
std::string encoded(std::string_view text);

// Returns nothing unless the text consists of digits and the number is at most `max`.
std::optional<std::uint32_t> parse_number(std::string_view digits, std::uint32_t max);

std::string lower(std::string_view text);
// Returns a parameter's name or value in lower case, without spaces, dashes and underscores.
std::string plain_name(std::string_view name);

// Returns the parts between the separators, also empty ones.
std::vector<std::string_view> split_at(std::string_view text, char separator);

// `terms` is a list with spaces between its terms.
bool has_term(std::string_view terms, std::string_view term);

// Reads true, 1, on, yes and their opposites, in lower case.
std::optional<bool> truth_of(const std::string& plain);

// Reads user:password.
ParseError parse_login(std::string_view login, NodeUrl& url);

// Removes user:password@hosts from the front of `text`, reads the credentials, and sets `hosts`.
// `misplaced_at` is the error for an @ in the rest.
ParseError take_authority(std::string_view& text, std::string_view& hosts, NodeUrl& url,
                          const char* misplaced_at);
inline constexpr const char* kMisplacedAt =
    "unexpected @ after the host; in a path or parameter, encode @ as %40. If this @ follows a password, "
    "encode the special characters in the credentials instead: / as %2F, ? as %3F and # as %23";

ParseError parse_port(std::string_view digits, std::uint16_t& out);

// Reads host and port into `out`. If the text has no port, out.port does not change.
ParseError parse_endpoint(std::string_view endpoint, NodeUrl::Endpoint& out);

// Returns host:port in one standard spelling, so that addresses can be compared.
std::string canonical_address(const NodeUrl::Endpoint& endpoint);

// Whether the text has the form host:port or [address]:port, which is short for a redis:// URL.
bool is_host_and_port(std::string_view text);

// Removes and returns the text before the first '/', '?' or '#'.
std::string_view take_segment(std::string_view& text);

}  // namespace redlock::options
