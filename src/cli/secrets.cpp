// Reads and hides passwords; see secrets.h. Error messages may quote invalid URLs, and passwords in those
// must be hidden, too. So this file finds passwords without the URL parser.
#include "cli/secrets.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <filesystem>
#include <iterator>
#include <system_error>

#include "cli/outer_locks.h"
#include "cli/text.h"
#include "redlock/options.h"

namespace redlock::cli {

namespace {

struct Range {
  std::size_t begin;
  std::size_t end;
};

// Returns where a URL ends: at a blank, or at the separators before the next URL. Other separators and quotes
// do not end it, since they may belong to its password.
std::size_t end_of_url(std::string_view text, std::size_t begin) {
  const std::size_t next = text.find("://", begin);
  std::size_t end = std::min(next, text.size());
  if (next != std::string_view::npos) {
    const auto in_scheme = [](unsigned char c) { return std::isalnum(c) != 0 || c == '+'; };
    while (end > begin && in_scheme(static_cast<unsigned char>(text[end - 1]))) --end;
    while (end > begin && std::string_view(",;'\"").find(text[end - 1]) != std::string_view::npos) --end;
  }
  return std::min(end, text.find_first_of(" \t\r\n", begin));
}

// Returns where the first password begins that has a key, as in Host=db;Password=x or ?sslPassword=x, and is not yet `found`.
// Returns the end of the text if there is none.
std::size_t password_behind_key(std::string_view text, const std::vector<Range>& found) {
  if (text.find_first_of(";?") == std::string_view::npos) return text.size();
  for (auto equals = text.find('='); equals != std::string_view::npos; equals = text.find('=', equals + 1)) {
    const auto has_it = [equals](const Range& range) {
      return range.begin <= equals + 1 && equals < range.end;
    };
    if (std::any_of(found.begin(), found.end(), has_it)) continue;
    const std::string_view before = text.substr(0, equals);
    std::string key;
    for (const unsigned char c : before.substr(before.find_last_of(";?&=:'\"") + 1))
      if (std::isalnum(c) != 0) key += static_cast<char>(std::tolower(c));
    if (key == "password" || key == "pwd" || key == "psw" || key == "sslpassword" ||
        key == "certificatepassword")
      return equals + 1;
  }
  return text.size();
}

// Finds the passwords in `text`. A '@' or '/' in a password should be encoded. If it is not, everything up
// to the last '@' counts as the password. If the URL has a parameter with a password (password,
// sslpassword, sentinel_password), everything behind the parameter's name counts as a password.
std::vector<Range> find_passwords(std::string_view text) {
  std::vector<Range> found;
  for (auto at = text.find("://"); at != std::string_view::npos; at = text.find("://", at + 3)) {
    const std::size_t begin = at + 3;
    const std::size_t end = end_of_url(text, begin);
    const std::string_view url = text.substr(begin, end - begin);
    const std::size_t colon = url.find(':');
    const std::size_t sign = url.rfind('@');
    const bool has_login =
        colon != std::string_view::npos && sign != std::string_view::npos && colon + 1 < sign;
    if (has_login) found.push_back({begin + colon + 1, begin + sign});
    const std::size_t parameter = url.find("passw", std::min(url.find('?'), url.size()));
    const std::size_t equals = url.find('=', std::min(parameter, url.size()));
    if (equals == std::string_view::npos) continue;
    const std::size_t behind = begin + equals + 1;
    if (has_login && behind < found.back().end)
      found.back().end = end;
    else if (behind < end)
      found.push_back({behind, end});
  }
  // Such a password may have any character, so everything behind its key counts.
  if (const std::size_t begin = password_behind_key(text, found); begin < text.size()) {
    std::erase_if(found, [begin](const Range& range) { return range.begin >= begin; });
    if (found.empty() || found.back().end < begin) found.push_back({begin, begin});
    found.back().end = text.size();
  }
  return found;
}

}  // namespace

std::string mask_passwords(std::string_view text) {
  std::string masked;
  std::size_t done = 0;
  for (const Range& range : find_passwords(text)) {
    masked.append(text.substr(done, range.begin - done)).append("***");
    done = range.end;
  }
  return masked.append(text.substr(done));
}

void scrub_arguments(int argc, char** argv) {
  for (int i = 1; i < argc && std::strcmp(argv[i], "--") != 0; ++i) {
    for (const Range& range : find_passwords(argv[i]))
      std::fill(argv[i] + range.begin, argv[i] + range.end, '*');
  }
}

expected<std::string, std::string> read_password_file(std::string_view where, const std::string& path) {
  const auto failed = [&](std::string_view why) {
    return unexpected<std::string>(fmt::format("{}: cannot read '{}': {}", where, path, why));
  };
  // The library will read a regular file by itself later. So let the library check the file now, and return
  // its error.
  std::error_code ignored;
  if (std::filesystem::is_regular_file(path, ignored)) {
    ClientOptions client;
    client.nodes = {"redis://localhost"};
    client.password_file = path;
    constexpr std::string_view kOption = "password_file: ";
    if (const auto error = validate(client); error && error->detail.starts_with(kOption))
      return unexpected<std::string>(fmt::format("{}: {}", where, error->detail.substr(kOption.size())));
  }
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return failed(std::strerror(errno));
  char buffer[4096];  // no password of a Redis user is that long; a longer line is a mistake
  std::size_t size = 0;
  ssize_t got = 0;
  while (size < sizeof buffer && (got = ::read(file, buffer + size, sizeof buffer - size)) > 0)
    size += static_cast<std::size_t>(got);
  const int error = got < 0 ? errno : 0;
  ::close(file);
  if (error != 0) return failed(std::strerror(error));
  // Decode the file only if it has a byte-order mark. Otherwise the password consists of the bytes as they
  // are.
  const std::string_view bytes(buffer, size);
  const bool marked =
      bytes.starts_with("\xff\xfe") || bytes.starts_with("\xfe\xff") || bytes.starts_with("\xef\xbb\xbf");
  const auto text = marked ? decoded(bytes) : std::string(bytes);
  ::explicit_bzero(buffer, sizeof buffer);
  if (!text) return failed(text.error());
  std::string line = text->substr(0, text->find('\n'));
  if (size == sizeof buffer && line.size() == text->size())
    return failed("its first line is longer than 4095 bytes");
  if (!line.empty() && line.back() == '\r') line.pop_back();
  if (line.empty()) return failed("its first line, the password, is empty");
  return line;
}

std::vector<std::string> command_environment(const char* const* environment,
                                             const std::vector<OuterLock>& locks,
                                             std::optional<std::uint64_t> fence) {
  std::vector<std::string> result;
  for (; *environment != nullptr; ++environment) {
    const std::string_view entry = *environment;
    const std::string_view key = entry.substr(0, entry.find('='));
    if (key == "REDLOCK_PASSWORD" || key == "REDLOCK_NAME" || key == "REDLOCK_TOKEN") continue;
    if (key == "REDLOCK_FENCE" || key == "REDLOCK_OUTER") continue;
    if ((key == "REDLOCK_NODES" || key == "REDLOCK_ALSO") && !find_passwords(entry).empty()) continue;
    result.emplace_back(entry);
  }
  result.push_back(fmt::format("REDLOCK_NAME={}", locks.front().name));
  result.push_back(fmt::format("REDLOCK_TOKEN={}", locks.front().token));
  std::vector<OuterLock> others = outer_locks();
  others.insert(others.end(), locks.begin() + 1, locks.end());
  if (const std::string outer = format_outer(others, locks.size() - 1); !outer.empty())
    result.push_back("REDLOCK_OUTER=" + outer);
  if (fence) result.push_back(fmt::format("REDLOCK_FENCE={}", *fence));
  return result;
}

}  // namespace redlock::cli
