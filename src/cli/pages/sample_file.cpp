// Makes docs/redlock.conf, a sample of the configuration file. It has every setting with its default, but as
// a comment. So the file changes nothing where it is installed.
#include <fmt/format.h>

#include <string>

#include "cli/pages/pages.h"
#include "cli/settings/option_text.h"
#include "cli/settings/options_table.h"

namespace redlock::cli {

namespace {

constexpr std::size_t kFileWidth = 98;

constexpr std::string_view kHead =
    R"(# Configuration file for redlock(1). Only the first of these files is read:
#   the file given by --config or REDLOCK_CONFIG
#   ~/.config/redlock/redlock.conf   (redlock/redlock.conf in XDG_CONFIG_HOME), if it exists
#   /etc/redlock/redlock.conf
# Each setting is a command-line option without the leading dashes. Flags override environment variables, which
# override this file; `redlock config` shows the effective values. Relative paths are resolved against this file's
# directory. To enable a setting, remove the leading #.
)";

}  // namespace

std::string sample_file(const std::string& /*page*/) {
  std::string text(kHead);
  for (const Option& option : kOptions) {
    if (!option.in_file) continue;
    text += "\n";
    const std::string_view phrase = option.help.substr(0, option.help.find('\n'));
    const std::string_view lines = option.help.substr(phrase.size());
    const std::string comment = option.kind == Kind::flag ? fmt::format("If true, {}.", phrase)
                                                          : fmt::format("{}{}{}", capitalised(phrase),
                                                                        lines.empty() ? "." : ":", lines);
    for (const std::string& line : lines_of(comment, kFileWidth)) text += fmt::format("# {}\n", line);
    text += fmt::format("#{} = {}\n", option.name,
                        option.default_value == nullptr ? option.example : option.default_value);
  }
  return text;
}

}  // namespace redlock::cli
