// Reads the configuration file. Take care with the prefix: clients that read different prefixes from a line
// can hold the same lock.
#include "lock/settings/config_file.h"

#include <algorithm>
#include <cctype>

#include "lock/config/list_pieces.h"
#include "lock/config/text/prefix.h"
#include "lock/config/text/url_parts.h"
#include "lock/config/text/visible_text.h"
#include "lock/config/text_file.h"
#include "lock/core/base/hex.h"
#include "lock/os/files.h"
#include "lock/settings/secrets.h"
#include "lock/settings/settings.h"
#include "lock/settings/suggest.h"
#include "lock/settings/usage_error.h"
#include "redlock/name.h"

namespace redlock::settings {

namespace {

namespace fs = std::filesystem;
using options::trimmed;

// Windows has no permission bits, and any of its users could create the system file.
constexpr bool kIsPosix = fs::path::preferred_separator == '/';
constexpr std::size_t kMaxBytes = 64U << 10;  // a hundred times the size of a file with all settings
constexpr const char* kSystemFile = "/etc/redlock/redlock.conf";

unexpected<std::string> config_error(std::string text) {
  return unexpected<std::string>(std::move(text));
}

std::string unknown(std::string_view name) {
  constexpr std::size_t kShown = 40;
  const std::string shown = printable(name.substr(0, kShown)) + (name.size() > kShown ? "..." : "");
  if (name.find_first_of("/@") != std::string_view::npos)  // not shown, since it may contain a password
    return "expected NAME = VALUE; a URL belongs after 'nodes ='";
  if (name == "password") return "the password must be in a separate file; use password-file = FILE";
  std::vector<std::string> names;
  for (const Option& option : kSettings)
    if (option.in_file) names.emplace_back(option.name);
  if (const auto meant = nearest(name, names))
    return concat("unknown setting '", shown, "'; did you mean '", *meant, "'?");
  return concat("unknown setting '", shown, "'; valid settings are ", comma_list(names));
}

// One of `marks` begins a comment only at the start or after a space.
std::string_view before_comment(std::string_view value, std::string_view marks) {
  for (auto at = value.find_first_of(marks); at != std::string_view::npos;
       at = value.find_first_of(marks, at + 1))
    if (at == 0 || value[at - 1] == ' ' || value[at - 1] == '\t') return trimmed(value.substr(0, at));
  return value;
}

// Returns the value that the user meant, without quotes of either kind and without a comment after it.
std::string_view meant(std::string_view value, std::string_view marks = "#;") {
  if (value.size() >= 2 && value.front() == '"' && value.back() == '"')
    return value.substr(1, value.size() - 2);
  if (value.starts_with('"') || value.starts_with('\'')) {
    const std::size_t end = value.find(value.front(), 1);
    const auto rest = end == std::string_view::npos ? value : trimmed(value.substr(end + 1));
    if (rest.empty() || rest.find_first_of(marks) == 0) return value.substr(1, end - 1);
  }
  return before_comment(value, marks);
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
  return concat(setting.name, ": ';' does not start a comment after a value; use a space followed by '#'");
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
  std::ranges::replace_if(
      text, [](char c) { return c == '\t' || c == '\n'; }, ' ');
  const auto bad = options::first_unprintable(text);
  if (!bad) return std::nullopt;
  if (!options::is_utf8(line) || line.find('\0') != std::string_view::npos)
    return concat("the file is not UTF-8 text (see byte ", std::to_string(*bad + 1),
                  " of this line); save it as UTF-8");
  return concat("byte ", std::to_string(*bad + 1), " of this line is not printable UTF-8; remove it");
}

// A broken link counts, and so does a directory of ours that this user may not search, so that they are
// reported instead of skipped. Another user's home directory, as after `su`, does not.
bool is_there(const std::string& path) {
  std::error_code error;
  const fs::path file = os::native_path(path);
  if (fs::exists(fs::symlink_status(file, error))) return true;
  return error == std::errc::permission_denied && fs::exists(file.parent_path(), error);
}

std::string utf8(const fs::path& path) {
  const std::u8string text = path.u8string();
  return {text.begin(), text.end()};
}

// A relative SQLite file starts at the directory of the configuration file, like all other paths there.
std::string with_absolute_sqlite_path(const std::string& config, std::string_view nodes) {
  constexpr std::string_view kScheme = "sqlite:";
  const auto file = nodes.substr(std::min(kScheme.size(), nodes.size()));
  const bool is_relative = nodes.starts_with(kScheme) && !file.empty() &&
                           std::string_view("/~:").find(file.front()) == std::string_view::npos;
  std::error_code error;
  const auto directory = utf8(fs::absolute(os::native_path(config), error).parent_path());
  if (!is_relative || error) return std::string(nodes);
  const auto is_plain = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '/' || c == '.' || c == '_' || c == '-';
  };
  return concat(kScheme, core::percent_encoded(directory, is_plain, core::Letters::upper), "/", file);
}

// Whether the line begins with the name of a setting, or is NAME = VALUE, perhaps in a comment.
bool begins_setting(std::string_view line) {
  const auto text = line.substr(std::min(line.find_first_not_of("#; \t"), line.size()));
  const auto name = text.substr(0, text.find_first_of(" \t:=,?/"));
  return trimmed(text.substr(name.size())).starts_with('=') ||
         (text == line && find_setting(name) != nullptr);
}

// Returns the setting that begins at lines[at], and advances `at` to its last line. A list of nodes goes on
// until the next setting, even one that is commented out. A line that belongs to nothing ends it, too.
std::string take_setting(const std::vector<std::string_view>& lines, std::size_t& at) {
  std::string text(lines[at]);
  if (trimmed(text.substr(0, text.find('='))) != "nodes") return text;
  text = before_comment(text, "#");
  const std::size_t first = at;
  for (std::size_t next = at + 1; next < lines.size(); ++next) {
    const auto line = trimmed(lines[next]);
    if (begins_setting(line)) break;
    if (line.empty() || line.find_first_of("#;") == 0) continue;
    const bool is_awaited = trimmed(text).find_last_of(",\\=[({") == trimmed(text).size() - 1;
    if (!is_awaited && lines[next].find_first_of(" \t-\"',])}") != 0 &&
        line.find("://") == std::string_view::npos)
      break;
    (text += '\n') += before_comment(line, "#");
    at = next;
  }
  return at == first ? std::string(lines[at]) : text;
}

// Reads one setting into `file`. The caller puts the names of the file and the line before the error.
expected<void, std::string> parse_line(std::string_view line, int number, ConfigFile& file) {
  const std::string_view text = trimmed(line);
  if (text.empty() || text.front() == '#' || text.front() == ';') return {};
  if (auto bad = wrong(line)) return config_error(std::move(*bad));
  if (text.front() == '[') return config_error("sections are not supported; expected NAME = VALUE");
  const std::size_t equals = text.find('=');
  if (equals == std::string_view::npos)
    return config_error(
        concat("missing '='; expected NAME = VALUE",
               options::is_host_and_port(text) ? ", or an indented line after 'nodes ='" : ""));
  const std::string_view name = trimmed(text.substr(0, equals));
  const Option* setting = find_setting(name);
  if (name.empty()) return config_error("missing name before '='; expected NAME = VALUE");
  if (setting == nullptr) return config_error(unknown(name));
  const std::string plain = with_plain_spaces(*setting, text.substr(equals + 1));
  const std::string_view written = trimmed(plain);
  std::string_view value =
      meant(written, setting->kind == Kind::nodes ? "#" : "#;");  // a ';' separates nodes
  if (setting->kind == Kind::nodes &&
      (options::count_quoted(written) > 1 || text.find('\n') != std::string_view::npos))
    value = written;
  if (name == "password-command") value = command_in(written);
  if (const auto former = file.entries.find(name); former != file.entries.end())
    return config_error(concat("'", name, "' is already set on line ", std::to_string(former->second.line),
                               "; remove one of the lines"));
  if (name == "prefix" && is_ambiguous(written))
    return config_error(
        "prefix: cannot tell the value from a comment; put the value in quotes that it does not contain, and "
        "any comment on its own line");
  if (name == "prefix" && value.data() == written.data() && options::prefix_looks_pasted(value))
    return config_error(*options::prefix_problem(value) +
                        "; retype it, or put it in plain double quotes if all clients already use it");
  if (value.empty() && name != "prefix")
    return config_error(concat("'", name, "' has no value; add one or remove the line"));
  const std::string nodes = setting->kind == Kind::nodes ? with_absolute_sqlite_path(file.path, value) : "";
  if (!nodes.empty()) value = nodes;
  if (auto bad = value_error(*setting, name, value))
    return config_error(semicolon_error(*setting, value).value_or(std::move(*bad)));
  file.entries[std::string(name)] = {std::string(value), number};
  return {};
}

expected<std::optional<ConfigFile>, std::string> load(const std::string& path, std::string_view where,
                                                      std::string_view advice = {}) {
  const auto text = options::read_file(path, kMaxBytes);
  if (!text)
    return config_error(concat(where, ": cannot read '", printable(path), "': ", text.error(), advice));
  auto file = parse_config(path, *text);
  if (!file) return config_error(file.error());
  std::error_code ignored;
  const auto status = fs::status(os::native_path(path), ignored);
  const auto others_may = [&](fs::perms right) {
    return kIsPosix && (status.permissions() & right) == right;
  };
  if (file->entries.contains("password-command") && fs::is_regular_file(status) &&
      others_may(fs::perms::others_write))
    return config_error(concat("'", printable(path),
                               "' sets password-command but is world-writable; run chmod o-w '",
                               printable(path), "'"));
  // Warn if every user of this machine can read a password in the file, and so acquire every lock. This is no
  // error, because an error would stop all jobs that use the file.
  const bool secret = std::ranges::any_of(file->entries, [](const auto& entry) {
    return mask_passwords(entry.second.value) != entry.second.value;
  });
  if (secret && others_may(fs::perms::others_read))
    file->warnings.push_back(concat("'", path, "' contains a password but is world-readable; run chmod o-r '",
                                    path, "', or use the password-file setting"));
  return std::optional(std::move(*file));
}

std::optional<std::string> usual_place() {
  std::string directory;
  if (const auto config = environment("XDG_CONFIG_HOME"))
    directory = *config;
  else if (const auto home = environment("HOME"))
    directory = *home + "/.config";
  if (const std::string path = directory + "/redlock/redlock.conf"; !directory.empty() && is_there(path))
    return path;
  if (kIsPosix && is_there(kSystemFile)) return kSystemFile;
  return std::nullopt;
}

}  // namespace

expected<ConfigFile, std::string> parse_config(const std::string& path, std::string_view bytes) {
  ConfigFile file;
  file.path = path;
  const std::string whole = options::normalized(bytes);
  const auto lines = options::split_at(whole, '\n');
  for (std::size_t at = 0; at < lines.size(); ++at) {
    const int number = static_cast<int>(at) + 1;
    if (auto read = parse_line(take_setting(lines, at), number, file); !read)
      return config_error(concat(printable(path), ":", std::to_string(number), ": ", read.error()));
  }
  return file;
}

std::string path_next_to(const std::string& file, const std::string& path) {
  return utf8(os::native_path(file).parent_path() / os::native_path(path));
}

expected<std::optional<ConfigFile>, std::string> find_config(const std::optional<std::string>& said,
                                                             std::string_view where) {
  if (said && said->empty())
    return config_error(
        concat(where, ": the file name is empty; use /dev/null to skip the configuration file"));
  if (said) return load(*said, where);
  if (const auto inherited = environment("REDLOCK_CONFIG")) return load(*inherited, "REDLOCK_CONFIG");
  if (const auto path = usual_place())
    return load(*path, "configuration file", "; skip it with REDLOCK_CONFIG=/dev/null or --config /dev/null");
  return std::optional<ConfigFile>();
}

}  // namespace redlock::settings
