// One option, as settings_table.h and the CLI describe it. Each field is used by at least one of these:
// the parser, the help, the completions, the configuration file, the environment, or the pages under docs/.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace redlock::settings {

enum class Kind : std::uint8_t {
  flag,      // true or false; on the command line, --name alone means true
  text,      // any text
  path,      // a file; in the configuration file relative to that file's directory
  nodes,     // URLs with commas between them
  duration,  // a number with a unit, such as 250ms
  choice,    // one of `choices`
  number,    // an integer, whose range the command checks
};

struct Option {
  std::string_view name;      // --name; also the key in the configuration file
  std::string_view letter{};  // -n
  Kind kind = Kind::flag;
  std::string_view value{};        // what the help calls the value: D, FILE
  std::string_view choices{};      // the values to choose from: "auto always never"
  std::string_view commands{};     // the commands that take the option, with spaces between them; empty: all
  bool value_is_optional = false;  // --name without a value is valid, too
  bool repeatable = false;         // if given several times, all values count, not only the last
  bool may_be_empty = false;       // otherwise, --name= is an error

  bool in_file = false;            // the configuration file may have it
  const char* variable = nullptr;  // the environment variable that sets it; nullptr: none

  const char* default_value = nullptr;  // as a user would write it
  std::string_view default_text{};      // describes the default in the help if it is not a fixed value
  std::string_view example{};           // for the sample configuration file if there is no default value
  std::string_view field{};             // the library's field with the same meaning: "ClientOptions::nodes"

  std::string_view help{};  // one phrase without a full stop; "\n  " begins a line that is not wrapped
  std::string_view more{};  // sentences that only the manual has
};

// Returns nullptr if there is no option of that name.
constexpr const Option* find_option(std::span<const Option> table, std::string_view name) {
  for (const Option& option : table)
    if (option.name == name) return &option;
  return nullptr;
}

void there_is_no_such_option();  // never defined, so that a call at compile time is an error

// Names an option in the source code. A name that is not in the table does not compile.
template <const auto& kTable>
class NameIn {
 public:
  consteval NameIn(const char* name) : option_(find_option(kTable, name)) {
    if (option_ == nullptr) there_is_no_such_option();
  }
  constexpr NameIn(const Option& option) : option_(&option) {}
  constexpr const Option& operator*() const { return *option_; }
  constexpr const Option* operator->() const { return option_; }

 private:
  const Option* option_;
};

}  // namespace redlock::settings
