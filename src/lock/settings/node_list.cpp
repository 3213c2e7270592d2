// Hosts without redis:// are accepted only if they can have just one meaning: a wrong node is worse than an
// error.
#include "lock/settings/node_list.h"

#include <algorithm>
#include <cctype>

#include "lock/config/database_urls.h"
#include "lock/config/list_pieces.h"
#include "lock/config/node_mode.h"
#include "lock/config/node_url_list.h"
#include "lock/config/redis_string.h"
#include "lock/config/text/url_parts.h"
#include "lock/settings/secrets.h"
#include "lock/settings/usage_error.h"
#include "redlock/node_url.h"

namespace redlock::settings {

namespace {

constexpr std::string_view kForm = "redis://host:port,redis://host:port,...";

// Whether `host` is host, host:port, 10.0.0.1:6379 or [::1]:6379. Accepts ::1 too, so that the user gets the
// error about missing brackets. A bare number is no host: it may be a count of nodes.
bool is_host(std::string_view host) {
  const auto fits = [](unsigned char c) {
    return std::isalnum(c) != 0 ||
           std::string_view(".-_:[]").find(static_cast<char>(c)) != std::string_view::npos;
  };
  const auto names = [](unsigned char c) { return std::isalpha(c) != 0 || c == '.' || c == '['; };
  const bool named = std::ranges::any_of(host, names) || host.find("::") != std::string_view::npos;
  return std::ranges::all_of(host, fits) && named;
}

bool has_port(std::string_view host) {
  const std::size_t colon = host.find_last_not_of("0123456789");
  return colon != std::string_view::npos && host[colon] == ':';
}

// Whether the URL has only a host and a port. In a list of such URLs, the entry 10.0.0.1 can only mean
// redis://10.0.0.1. If another URL has more, such as a password, this entry may need it, too. So it is an
// error then.
bool is_plain(const NodeUrl& url) {
  NodeUrl plain;
  plain.host = url.host;
  plain.port = url.port;
  if (url.parameters.size() == 1 && options::mode_of(url) != options::Mode::standard)
    plain.parameters = url.parameters;
  return url == plain;
}

// Returns the URL for an entry that has no scheme. The entry may mean something else than a host:
// - Without a port, it is one only between commas. In "redis://a ; ours" the last word is a comment, not a
//   second node.
// - If it is the whole list, it must look like an address. Otherwise it may be the next argument of the
//   command line, or a word such as "none".
expected<std::string, std::string> url_of_host(const options::ListEntry& entry, bool is_alone) {
  const std::string& host = entry.text;
  if (!is_alone && options::begins_with_key(host))
    return unexpected<std::string>(concat(
        "expected a node but found key=value. URL parameters go after a '?'; ", options::kSeveralStrings));
  if (options::is_host_and_port(host.substr(0, host.find('?')))) return "redis://" + host;
  if (host.find('@') != std::string::npos)
    return unexpected<std::string>(
        "expected redis:// or rediss://; if a password contains a node separator, encode "
        "it (',' as %2C and ';' as %3B)");
  const bool is_clear = is_alone ? host == "localhost" || host.find_first_of(".[:") != std::string::npos
                                 : has_port(host) || entry.between_commas;
  if (is_host(host) && is_clear) return "redis://" + host;
  return unexpected<std::string>(
      concat("the scheme must be redis://, rediss://, unix://, redis+sentinel://, redis+cluster://, "
             "postgresql://, mariadb:// or sqlite:/ (example: ",
             kForm, ")"));
}

bool is_written_in_full(const std::string& node) {
  return node.find("://") != std::string::npos || node.starts_with("sqlite:") ||
         options::kDatabaseUrls.is_connection_string(node) ||
         (!options::is_host_and_port(node.substr(0, node.find('?'))) && parse_node_url(node));
}

}  // namespace

expected<std::vector<std::string>, std::string> parse_nodes(std::string_view where, std::string_view text) {
  const auto invalid = [where, text](const std::string& what) {
    return unexpected<std::string>(concat(where, ": ", options::with_syntax_advice(what, text)));
  };
  const auto entries = options::list_entries(text, options::Split::always);
  const auto named = std::ranges::count_if(entries, [](const auto& one) { return !one.text.empty(); });
  if (named == 0) return invalid(concat("the node list is empty; use ", kForm));
  std::vector<std::string> nodes;
  std::size_t first_host = 0;  // the position of the first entry without a scheme, from 1; 0: none
  bool all_plain = true;
  for (const options::ListEntry& entry : entries) {
    const std::string number = std::to_string(nodes.size() + 1);
    // An empty entry is an error. If it were skipped, clients could end up with different lists of nodes, and
    // two of them could get the same lock.
    if (entry.text.empty())
      return invalid(concat("URL ", number, " is empty; check for an unset variable or an extra separator"));
    const bool is_full = entry.is_redis_string || is_written_in_full(entry.text);
    const auto node = is_full ? entry.text : url_of_host(entry, named == 1);
    const auto url = node.and_then(parse_node_url);
    const bool is_one_entry = entry.is_redis_string || entry.text.find_first_of(",;") == std::string::npos ||
                              options::kDatabaseUrls.is_connection_string(entry.text);
    if (!url && !is_full && !nodes.empty() && nodes.front().starts_with("sqlite:"))
      return invalid(concat(
          "URL ", number,
          ": unexpected text after the SQLite file; in its path, encode a space as %20 and a comma as %2C"));
    if (!url)
      return invalid(named == 1 && is_one_entry ? url.error() : concat("URL ", number, ": ", url.error()));
    if (!is_full && first_host == 0) first_host = nodes.size() + 1;
    all_plain = all_plain && is_plain(*url) && !entry.is_redis_string;
    nodes.push_back(*node);
  }
  if (first_host > 0 && !all_plain)
    return invalid(concat("URL ", std::to_string(first_host),
                          ": missing redis:// or rediss://; the scheme can be omitted only if every node is "
                          "a plain host:port"));
  return nodes;
}

std::string shown_nodes(std::string_view text) {
  const auto entries = options::list_entries(text, options::Split::always);
  const auto is_string = [](const options::ListEntry& entry) { return entry.is_redis_string; };
  const bool is_simple =
      std::ranges::none_of(entries, is_string) && text.find('\n') == std::string_view::npos;
  if (is_simple || !parse_nodes("", text)) return mask_passwords(text);
  std::string shown;
  for (const auto& entry : entries) (shown += shown.empty() ? "" : ",") += mask_passwords(entry.text);
  return shown;
}

expected<std::string, std::string> with_user(const std::string& node, std::string_view user) {
  if (user.empty()) return unexpected<std::string>("the name is empty");
  if (parse_node_url(node)->transport == NodeUrl::Transport::sqlite) return node;
  const std::size_t begin = node.find("://") + 3;
  const std::size_t at = node.find_first_of("@/?", begin);
  std::string url = node.substr(0, begin);
  url +=
      options::encoded(user) + "@" + node.substr(at != std::string::npos && node[at] == '@' ? at + 1 : begin);
  const auto parsed = parse_node_url(url);
  if (parsed && !parsed->has_password) return url;
  return unexpected<std::string>(
      label_of(node) + " has credentials in its parameters; specify them as user:password@host instead");
}

std::string label_of(const std::string& node) {
  const auto url = parse_node_url(node.find("://") == std::string::npos ? "redis://" + node : node);
  return url ? url->label() : node;
}

}  // namespace redlock::settings
