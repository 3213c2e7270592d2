// Reads lists of nodes; see node_list.h. If the library's split_node_urls() can read a list, this file reads
// the same nodes from it. It accepts other lists only if they can have just one meaning: a wrong node is
// worse than an error.
#include "cli/node_list.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <optional>

#include "redlock/node_url.h"

namespace redlock::cli {

namespace {

constexpr std::string_view kSeparators = ",; \t\r\n\"'";
constexpr std::string_view kForm = "redis://host:port,redis://host:port,...";

bool is_separator(char c) {
  return kSeparators.find(c) != std::string_view::npos;
}

std::size_t end_of_word(std::string_view text, std::size_t from) {
  return std::min(text.find_first_of(kSeparators, from), text.size());
}

// Returns where the first URL behind `from` begins, or the end of the text. A URL is recognised by its "://",
// which no password can contain.
std::size_t next_url(std::string_view text, std::size_t from) {
  const auto in_scheme = [](unsigned char c) { return std::isalnum(c) != 0 || c == '+'; };
  for (auto at = text.find("://", from); at != std::string_view::npos; at = text.find("://", at + 3)) {
    std::size_t begin = at;
    while (begin > from && in_scheme(static_cast<unsigned char>(text[begin - 1]))) --begin;
    if (begin < at && begin > from && is_separator(text[begin - 1])) return begin;
  }
  return text.size();
}

// Whether `word` is host, host:port, 10.0.0.1:6379 or [::1]:6379. Accepts ::1 too, so that the user gets the
// error about missing brackets. A bare number is no host: it may be a count of nodes.
bool is_host(std::string_view word) {
  const auto fits = [](unsigned char c) {
    return std::isalnum(c) != 0 ||
           std::string_view(".-_:[]").find(static_cast<char>(c)) != std::string_view::npos;
  };
  const auto names = [](unsigned char c) { return std::isalpha(c) != 0 || c == '.' || c == '['; };
  const bool named =
      std::any_of(word.begin(), word.end(), names) || word.find("::") != std::string_view::npos;
  return std::all_of(word.begin(), word.end(), fits) && named;
}

bool has_port(std::string_view word) {
  const std::size_t colon = word.find_last_not_of("0123456789");
  return colon != std::string_view::npos && word[colon] == ':';
}

// Whether the URL has only a host and a port. In a list of such URLs, the entry 10.0.0.1 can only mean
// redis://10.0.0.1. If another URL has more, such as a password, this entry may need it, too. So it is an
// error then.
bool is_plain(const NodeUrl& url) {
  NodeUrl plain;
  plain.host = url.host;
  plain.port = url.port;
  return url == plain;
}

// Returns the error for an empty entry. Such an entry may come from an unset variable. If it were skipped,
// one client could use three nodes and another only two of them, and both could get the lock.
std::string empty_place(std::size_t number) {
  return fmt::format("URL {} of the list is empty: is a variable unset? Else take a separator away", number);
}

class Reader {
 public:
  explicit Reader(std::string_view text) : text_(text) {}

  expected<std::vector<std::string>, std::string> read() {
    while (const auto gap = skip()) {
      if (*gap) return unexpected<std::string>(empty_place(nodes_.size() + 1));
      if (at_ == text_.size()) break;
      const auto word = text_.substr(at_, end_of_word(text_, at_) - at_);
      const bool is_url = word.find("://") != std::string_view::npos || word.starts_with("sqlite:");
      const auto fault = is_url ? take_url() : take_host();
      if (!fault) continue;
      const bool alone = nodes_.empty() && text_.find_first_not_of(kSeparators, end_of_word(text_, at_)) ==
                                               std::string_view::npos;
      return unexpected<std::string>(alone ? *fault : fmt::format("URL {}: {}", nodes_.size() + 1, *fault));
    }
    if (first_host_ > 0 && !all_plain_)
      return unexpected<std::string>(
          fmt::format("URL {}: it does not begin with redis:// or rediss://, and others in the list say more "
                      "than host and port; write it in full",
                      first_host_));
    return std::move(nodes_);
  }

 private:
  // Moves to the next word, or to the end of the text. Returns whether there was an empty entry on the way,
  // as between two commas. Returns nothing if it was at the end already.
  std::optional<bool> skip() {
    if (at_ == text_.size()) return std::nullopt;
    const std::size_t next = std::min(text_.find_first_not_of(kSeparators, at_), text_.size());
    const std::string_view between = text_.substr(at_, next - at_);
    const auto marks =
        std::count_if(between.begin(), between.end(), [](char c) { return c == ',' || c == ';'; });
    const bool inside = !nodes_.empty() && next < text_.size();
    at_ = next;
    return marks > (inside ? 1 : 0);
  }

  // Reads one URL; returns an error if there is none. A password may contain separators, so the URL may go on
  // behind a separator. This function takes the shortest text that is a valid URL.
  std::optional<std::string> take_url() {
    const std::size_t next = next_url(text_, at_);
    for (std::size_t end = end_of_word(text_, at_);; end = end_of_word(text_, end + 1)) {
      const auto url = parse_node_url(text_.substr(at_, end - at_));
      if (url) {
        all_plain_ = all_plain_ && is_plain(*url);
        nodes_.emplace_back(text_.substr(at_, end - at_));
        at_ = end;
        return std::nullopt;
      }
      if (end >= next || end == text_.size()) break;
    }
    return url_fault(text_.substr(at_, next - at_));
  }

  // Returns the error for the first word of `text`. But if an '@' follows later, the word may be cut short by
  // a separator in a password. Then returns the error for all of `text`. A list of hosts goes on behind a comma, too.
  static std::string url_fault(std::string_view text) {
    text = text.substr(0, text.find_last_not_of(kSeparators) + 1);
    const std::size_t word = end_of_word(text, 0);
    const std::size_t sign = text.rfind('@');
    const bool whole = sign != std::string_view::npos && sign > word;
    if (whole) return parse_node_url(text).error();
    const auto first = split_node_urls(text).front();
    const auto read = parse_node_url(first.size() > word ? first : text.substr(0, word));
    return read ? parse_node_url(text.substr(0, word)).error() : read.error();
  }

  // Reads a host that is written without redis://. Returns an error if the word may mean something else:
  // - A word without a port counts as a host only between commas. In "redis://a ; ours" the last word is a
  //   comment, not a second node.
  // - A word that is the whole list must look like an address. Otherwise it may be the next argument of the
  //   command line, or a word such as "none".
  std::optional<std::string> take_host() {
    const std::size_t end = end_of_word(text_, at_);
    const std::string_view word = text_.substr(at_, end - at_);
    const std::string url = fmt::format("redis://{}", word);
    if (word.find('@') != std::string_view::npos)
      return "it does not begin with redis:// or rediss://; if it belongs to a password, write , as %2C and "
             "; "
             "as %3B there";
    const bool only = text_.find_first_not_of(kSeparators) == at_ &&
                      text_.find_first_not_of(kSeparators, end) == std::string_view::npos;
    const bool clear = only ? word == "localhost" || word.find_first_of(".[:") != std::string_view::npos
                            : has_port(word) || between_commas(end);
    if (!is_host(word) || !clear)
      return fmt::format(
          "it does not begin with redis://, rediss://, unix://, redis+sentinel://, postgresql://, mariadb:// "
          "or sqlite:/; write {}",
          kForm);
    if (const auto read = parse_node_url(url); !read) return read.error();
    nodes_.push_back(url);
    if (first_host_ == 0) first_host_ = nodes_.size();
    at_ = end;
    return std::nullopt;
  }

  [[nodiscard]] bool between_commas(std::size_t end) const {
    const std::size_t before = text_.substr(0, at_).find_last_not_of(kSeparators);
    const std::size_t behind = text_.find_first_not_of(kSeparators, end);
    const auto has_comma = [&](std::size_t from, std::size_t to) {
      return text_.substr(from, to - from).find(',') != std::string_view::npos;
    };
    return (before == std::string_view::npos || has_comma(before, at_)) &&
           (behind == std::string_view::npos || has_comma(end, behind));
  }

  std::string_view text_;
  std::size_t at_ = 0;
  std::vector<std::string> nodes_;
  std::size_t first_host_ = 0;  // the first host without redis://, counted from 1; 0: none
  bool all_plain_ = true;
};

}  // namespace

expected<std::vector<std::string>, std::string> parse_nodes(std::string_view where, std::string_view text) {
  const auto nodes = split_node_urls(text);
  const auto is_url = [](const std::string& node) { return parse_node_url(node).has_value(); };
  if (!nodes.empty() && std::all_of(nodes.begin(), nodes.end(), is_url)) return nodes;
  if (text.find_first_not_of(kSeparators) == std::string_view::npos)
    return unexpected<std::string>(fmt::format("{}: it names no node; write {}", where, kForm));
  // A connection string, such as Host=db;Database=shop, is one node.
  if (nodes.size() == 1 && text.find('=') < text.find_first_of("/,;") &&
      text.find(';') != std::string_view::npos)
    return unexpected<std::string>(fmt::format("{}: {}", where, parse_node_url(nodes.front()).error()));
  auto read = Reader(text).read();
  if (!read) return unexpected<std::string>(fmt::format("{}: {}", where, read.error()));
  return read;
}

expected<std::string, std::string> with_user(const std::string& node, std::string_view user) {
  if (user.empty()) return unexpected<std::string>("the name is empty");
  if (parse_node_url(node)->transport == NodeUrl::Transport::sqlite) return node;
  const std::size_t begin = node.find("://") + 3;
  const std::size_t at = node.find_first_of("@/?", begin);
  std::string url = node.substr(0, begin);
  for (const char c : user) url += fmt::format("%{:02X}", static_cast<unsigned char>(c));
  url += "@" + node.substr(at != std::string::npos && node[at] == '@' ? at + 1 : begin);
  const auto parsed = parse_node_url(url);
  if (parsed && !parsed->has_password) return url;
  return unexpected<std::string>(label_of(node) +
                                 " has its login behind the '?'; write it before an '@' instead");
}

std::string label_of(const std::string& node) {
  const auto url = parse_node_url(node.find("://") == std::string::npos ? "redis://" + node : node);
  return url ? url->label() : node;
}

}  // namespace redlock::cli
