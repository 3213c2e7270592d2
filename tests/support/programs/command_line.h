// Parses the command lines of the simulators, the model checker and the benchmark driver. CLI11 would do as
// well, but it takes longer to compile than some of these programs, and the mutants compile them again.
#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace redlock::test {

// Returns nothing unless all of `text` is a number in this range.
inline std::optional<std::uint64_t> number_between(std::string_view text, std::uint64_t min,
                                                   std::uint64_t max) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{} || end != text.data() + text.size() || number < min || number > max)
    return std::nullopt;
  return number;
}

inline std::vector<std::string> split_at_commas(std::string_view list) {
  std::vector<std::string> parts;
  while (!list.empty()) {
    parts.emplace_back(list.substr(0, list.find(',')));
    list.remove_prefix(std::min(parts.back().size() + 1, list.size()));
  }
  return parts;
}

// A table of options of the forms `--name` and `--name value`. If one is repeated, its last value counts.
class CommandLine {
 public:
  template <class Value>
  void flag(const std::string& name, Value& to, std::type_identity_t<Value> value = true) {
    options_[name].read = [&to, value](const std::string& /*none*/) { return to = value, true; };
  }
  // `read` returns false for an invalid value. `needs` describes the valid ones in the error.
  void option(const std::string& name, std::string needs, std::function<bool(const std::string&)> read) {
    options_[name] = {std::move(needs), std::move(read)};
  }
  void text(const std::string& name, std::string& to) {
    option(name, "a value", [&to](const std::string& value) { return to = value, true; });
  }
  template <class Number>
  void number(const std::string& name, Number& to, std::uint64_t min = 0,
              std::uint64_t max = std::numeric_limits<Number>::max()) {
    add_number<Number>(name, to, min, max);
  }
  template <class Number>
  void number(const std::string& name, std::optional<Number>& to, std::uint64_t min, std::uint64_t max) {
    add_number<Number>(name, to, min, max);
  }

  // `arguments` are those after the program's name. Returns the first error.
  [[nodiscard]] std::optional<std::string> parse(const std::vector<std::string>& arguments) {
    for (auto next = arguments.begin(); next != arguments.end();) {
      const std::string& name = *next++;
      const auto found = options_.find(name);
      if (found == options_.end()) return "unknown option " + name;
      Option& option = found->second;
      const bool has_value = !option.needs.empty();
      if (has_value && next == arguments.end()) return name + " needs " + option.needs;
      const std::string value = has_value ? *next++ : "";
      if (!option.read(value))
        return ((name + " needs ").append(option.needs) + ", not '").append(value) + "'";
      option.given = true;
    }
    return std::nullopt;
  }
  [[nodiscard]] bool given(const std::string& name) const { return options_.at(name).given; }

 private:
  struct Option {
    std::string needs;  // empty for a flag
    std::function<bool(const std::string&)> read;
    bool given = false;
  };

  template <class Number, class Target>
  void add_number(const std::string& name, Target& to, std::uint64_t min, std::uint64_t max) {
    option(name, "a number from " + std::to_string(min) + " to " + std::to_string(max),
           [&to, min, max](const std::string& value) {
             const auto read = number_between(value, min, max);
             if (read) to = static_cast<Number>(*read);
             return read.has_value();
           });
  }

  std::map<std::string, Option> options_;
};

}  // namespace redlock::test
