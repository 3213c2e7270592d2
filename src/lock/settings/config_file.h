// Reads the configuration file. Each line is NAME = VALUE, a comment, or empty. Only the list of nodes
// may go on for several lines. There are no sections or escapes, because no setting needs them.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "redlock/result.h"

namespace redlock::settings {

struct ConfigFile {
  struct Entry {
    std::string value;
    int line = 0;
  };
  std::string path;
  std::map<std::string, Entry, std::less<>> entries;  // by the name of the setting
  std::vector<std::string> warnings;
};

// Reads the text of a file. An error is one line without passwords: the place, what is wrong, and what to
// write instead.
expected<ConfigFile, std::string> parse_config(const std::string& path, std::string_view bytes);

// Loads the configuration file that the caller names (`said`), or else the one that REDLOCK_CONFIG names. It
// is an error if that file does not exist. If neither names a file, loads redlock/redlock.conf in
// XDG_CONFIG_HOME or ~/.config, or else /etc/redlock/redlock.conf. Only one file is read, so that it shows
// all settings. Returns nothing if there is no file; none is needed.
expected<std::optional<ConfigFile>, std::string> find_config(const std::optional<std::string>& said,
                                                             std::string_view where);

// Returns `path` as seen from the directory of `file`.
std::string path_next_to(const std::string& file, const std::string& path);

}  // namespace redlock::settings
