// The options of the command line, as text that is not checked yet.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/settings/options_table.h"
#include "lock/settings/settings.h"

namespace redlock::cli {

class ParsedOptions : public Flags {
 public:
  // The reference stays valid for as long as this object lives.
  Value& operator[](OptionName option) { return values_[option->name]; }

  [[nodiscard]] bool has(OptionName flag) const { return value(*flag).set; }
  [[nodiscard]] int count(OptionName flag) const { return value(*flag).count; }
  // Returns the value of the option, which is "true" for a plain flag. Returns nothing if it was not given.
  [[nodiscard]] std::optional<std::string> text(OptionName option) const { return value(*option).text; }
  [[nodiscard]] const std::vector<std::string>& texts(OptionName option) const {
    return value(*option).texts;
  }
};

// A command line, split into options and arguments. Their values are not checked yet.
struct CommandLine : ParsedOptions {
  std::string command;
  // The positional arguments, by their names in Command::arguments. One that was left out is empty.
  std::map<std::string, std::string> arguments;
  std::vector<std::string> repeated;  // the values of a positional argument that can be repeated
  std::vector<std::string> program;   // what follows "--", for a command that starts a program
};

}  // namespace redlock::cli
