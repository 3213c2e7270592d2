// Reads the configuration file. Each line is NAME = VALUE, a comment, or empty. There are no sections, lists
// or escapes, because no setting needs them. CLI11 has a reader for such files, but it reports no line
// numbers and accepts duplicate and unknown names, so it is not used.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "redlock/result.h"

namespace redlock::cli {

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

// Loads the configuration file that --config names (`said`), or else the one that REDLOCK_CONFIG names. It is
// an error if that file does not exist. If neither names a file, loads redlock/redlock.conf in
// XDG_CONFIG_HOME or ~/.config, or else /etc/redlock/redlock.conf. Only one file is read, so that it shows
// all settings. Returns nothing if there is no file; none is needed.
expected<std::optional<ConfigFile>, std::string> load_config(const std::optional<std::string>& said);

}  // namespace redlock::cli
