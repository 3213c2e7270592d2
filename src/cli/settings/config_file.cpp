// Reads the configuration file. Take care with the prefix: clients that read different prefixes from a line
// can hold the same lock.
#include "cli/settings/config_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "cli/settings/databases.h"
#include "cli/settings/secrets.h"
#include "cli/settings/settings.h"
#include "cli/system/descriptor.h"
#include "cli/system/suggest.h"
#include "cli/system/text.h"
#include "lock/config/list_pieces.h"
#include "redlock/name.h"

namespace redlock::cli {

namespace {

constexpr std::size_t kMaxBytes = 64U << 10;  // a hundred times the size of a file with all settings
constexpr const char* kSystemFile = "/etc/redlock/redlock.conf";

unexpected<std::string> config_error(std::string text) {
  return unexpected<std::string>(std::move(text));
}

std::string unknown(std::string_view name) {
  constexpr std::size_t kShown = 40;
  const std::string shown = printable(name.substr(0, kShown)) + (name.size() > kShown ? "..." : "");
  if (name == "password") return "the password must be in a separate file; use password-file = FILE";
  std::vector<std::string> names;
  for (const Option& option : kOptions)
    if (option.in_file) names.emplace_back(option.name);
  if (const auto meant = nearest(name, names))
    return fmt::format("unknown setting '{}'; did you mean '{}'?", shown, *meant);
  return fmt::format("unknown setting '{}'; valid settings are {}", shown, joined(names, ", "));
}

// Returns the value that the user meant, without quotes of either kind and without a comment after it. One of
// `marks` begins a comment only at the start or after a space.
std::string_view meant(std::string_view value, std::string_view marks = "#;") {
  if (value.size() >= 2 && value.front() == '"' && value.back() == '"')
    return value.substr(1, value.size() - 2);
  if (value.starts_with('"') || value.starts_with('\'')) {
    const std::size_t end = value.find(value.front(), 1);
    const auto rest = end == std::string_view::npos ? value : trimmed(value.substr(end + 1));
    if (rest.empty() || rest.find_first_of(marks) == 0) return value.substr(1, end - 1);
  }
  for (auto at = value.find_first_of(marks); at != std::string_view::npos;
       at = value.find_first_of(marks, at + 1))
    if (at == 0 || value[at - 1] == ' ' || value[at - 1] == '\t') return trimmed(value.substr(0, at));
  return value;
}

// Leaves comments, semicolons and quotes in a command to the shell. Removes only quotes around the whole
// command.
std::string_view command_in(std::string_view value) {
  const bool quoted = value.find_first_of("\"'") == 0 && value.find(value.front(), 1) == value.size() - 1;
  return quoted ? value.substr(1, value.size() - 2) : value;
}

// Whether the text after the '=' has two readings, as #jobs: and "new:" # was "old:" have.
bool is_ambiguous(std::string_view written) {
  const bool quoted = written.starts_with('"') && written.ends_with('"');
  return written.find_first_of("#;") == 0 ||
         (quoted && written.find_first_of("#;", written.find('"', 1)) != std::string_view::npos);
}

// Returns an error if `value` is invalid only because of a semicolon and the text after it. The user
// probably meant that text as a comment.
std::optional<std::string> semicolon_error(const Option& setting, std::string_view value) {
  const std::size_t semicolon = value.find(';');
  if (semicolon == std::string_view::npos || value.find("://", semicolon) != std::string_view::npos ||
      value_error(setting, setting.name, trimmed(value.substr(0, semicolon))))
    return std::nullopt;
  return fmt::format("{}: ';' does not start a comment after a value; use a space followed by '#'",
                     setting.name);
}

// Text that is copied from a web page may contain no-break spaces. Replaces them by spaces if a valid value
// cannot contain them.
std::string with_plain_spaces(const Option& setting, std::string_view value) {
  constexpr std::string_view kNoBreakSpace = "\u00a0";
  std::string plain(value);
  if (setting.kind != Kind::text && setting.kind != Kind::path)
    for (auto at = plain.find(kNoBreakSpace); at != std::string::npos; at = plain.find(kNoBreakSpace, at))
      plain.replace(at, kNoBreakSpace.size(), " ");
  return plain;
}

// Returns an error if the line has a byte that is not printable UTF-8, since messages could not show it. Tabs
// are allowed.
std::optional<std::string> wrong(std::string_view line) {
  std::string text(line);
  std::replace(text.begin(), text.end(), '\t', ' ');
  const auto bad = first_unprintable(text);
  if (!bad) return std::nullopt;
  if (!options::is_utf8(line) || line.find('\0') != std::string_view::npos)
    return fmt::format("the file is not UTF-8 text (see byte {} of this line); save it as UTF-8", *bad + 1);
  return fmt::format("byte {} of this line is not printable UTF-8; remove it", *bad + 1);
}

// A broken link counts, and so does a directory of ours that this user may not search, so that they are
// reported instead of skipped. Another user's home directory, as after `su`, does not.
bool is_there(const std::string& path) {
  struct stat status {};
  if (::lstat(path.c_str(), &status) == 0) return true;
  return errno == EACCES && ::stat(path.substr(0, path.rfind('/')).c_str(), &status) == 0;
}

// Reads one line into `file`. The caller puts the names of the file and the line before the error.
expected<void, std::string> parse_line(std::string_view line, int number, ConfigFile& file) {
  const std::string_view text = trimmed(line);
  if (text.empty() || text.front() == '#' || text.front() == ';') return {};
  if (auto bad = wrong(line)) return config_error(std::move(*bad));
  if (text.front() == '[') return config_error("sections are not supported; expected NAME = VALUE");
  const std::size_t equals = text.find('=');
  if (equals == std::string_view::npos) return config_error("missing '='; expected NAME = VALUE");
  const std::string_view name = trimmed(text.substr(0, equals));
  const Option* setting = find_setting(name);
  if (name.empty()) return config_error("missing name before '='; expected NAME = VALUE");
  if (setting == nullptr) return config_error(unknown(name));
  const std::string plain = with_plain_spaces(*setting, text.substr(equals + 1));
  const std::string_view written = trimmed(plain);
  std::string_view value =
      meant(written, setting->kind == Kind::nodes ? "#" : "#;");  // a ';' separates nodes
  if (setting->kind == Kind::nodes && options::is_list_of_quoted(written)) value = written;
  if (name == "password-command") value = command_in(written);
  if (const auto former = file.entries.find(name); former != file.entries.end())
    return config_error(
        fmt::format("'{}' is already set on line {}; remove one of the lines", name, former->second.line));
  if (name == "prefix" && is_ambiguous(written))
    return config_error(
        "prefix: cannot tell the value from a comment; put the value in quotes that it does not contain, and "
        "any comment on its own line");
  if (value.empty() && name != "prefix")
    return config_error(fmt::format("'{}' has no value; add one or remove the line", name));
  const std::string nodes = setting->kind == Kind::nodes ? with_absolute_sqlite_path(file.path, value) : "";
  if (!nodes.empty()) value = nodes;
  if (auto bad = value_error(*setting, name, value))
    return config_error(semicolon_error(*setting, value).value_or(std::move(*bad)));
  file.entries[std::string(name)] = {std::string(value), number};
  return {};
}

// Returns the whole file; the error is the reason why it cannot be read.
expected<std::string, std::string> read_all(const std::string& path, struct stat& status) {
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.valid() || ::fstat(file.number(), &status) != 0) return config_error(std::strerror(errno));
  if (S_ISDIR(status.st_mode)) return config_error("it is a directory, not a file");
  std::string text(kMaxBytes + 1, '\0');
  std::size_t size = 0;
  ssize_t got = 0;
  while (size < text.size() && (got = ::read(file.number(), text.data() + size, text.size() - size)) > 0)
    size += static_cast<std::size_t>(got);
  if (got < 0) return config_error(std::strerror(errno));
  if (size > kMaxBytes) return config_error("the file is larger than 64 KiB; check the path");
  text.resize(size);
  return text;
}

expected<std::optional<ConfigFile>, std::string> load(const std::string& path, std::string_view where,
                                                      std::string_view advice = {}) {
  struct stat status {};
  const auto text = read_all(path, status);
  if (!text)
    return config_error(
        fmt::format("{}: cannot read '{}': {}{}", where, printable(path), text.error(), advice));
  auto file = parse_config(path, *text);
  if (!file) return config_error(file.error());
  if (file->entries.contains("password-command") && S_ISREG(status.st_mode) &&
      (status.st_mode & S_IWOTH) != 0)
    return config_error(fmt::format("'{0}' sets password-command but is world-writable; run chmod o-w '{0}'",
                                    printable(path)));
  // Warn if every user of this machine can read a password in the file, and so acquire every lock. This is no
  // error, because an error would stop all jobs that use the file.
  const bool secret = std::ranges::any_of(file->entries, [](const auto& entry) {
    return mask_passwords(entry.second.value) != entry.second.value;
  });
  if (secret && (status.st_mode & S_IROTH) != 0)
    file->warnings.push_back(
        fmt::format("'{0}' contains a password but is world-readable; run chmod o-r '{0}', or use the "
                    "password-file setting",
                    path));
  return std::optional(std::move(*file));
}

std::optional<std::string> usual_place() {
  std::string directory;
  if (const char* config = environment("XDG_CONFIG_HOME"))
    directory = config;
  else if (const char* home = environment("HOME"))
    directory = std::string(home) + "/.config";
  if (const std::string path = directory + "/redlock/redlock.conf"; !directory.empty() && is_there(path))
    return path;
  if (is_there(kSystemFile)) return kSystemFile;
  return std::nullopt;
}

}  // namespace

expected<ConfigFile, std::string> parse_config(const std::string& path, std::string_view bytes) {
  ConfigFile file;
  file.path = path;
  const std::string whole = options::normalized(bytes);
  int number = 0;
  for (const std::string_view line : split(whole, '\n'))
    if (auto read = parse_line(line, ++number, file); !read)
      return config_error(fmt::format("{}:{}: {}", printable(path), number, read.error()));
  return file;
}

expected<std::optional<ConfigFile>, std::string> load_config(const std::optional<std::string>& said) {
  if (said && said->empty())
    return config_error("--config: the file name is empty; use /dev/null to skip the configuration file");
  if (said) return load(*said, "--config");
  if (const char* inherited = environment("REDLOCK_CONFIG")) return load(inherited, "REDLOCK_CONFIG");
  if (const auto path = usual_place())
    return load(*path, "configuration file", "; skip it with --config /dev/null");
  return std::optional<ConfigFile>();
}

}  // namespace redlock::cli
