// The parser of the command line, made with the library CLI11 from the tables of commands and options. The
// shell completions are made from this parser, so that they offer what it accepts.
#pragma once

#include <CLI/CLI.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/settings/parsed_options.h"

namespace redlock::cli {

// Use one object for one command line only: a CLI::App keeps what it has parsed.
class Grammar {
 public:
  Grammar();
  Grammar(const Grammar&) = delete;
  Grammar& operator=(const Grammar&) = delete;

  // Throws CLI::ParseError for a mistake, and also for --help and --version.
  void parse(std::vector<std::string> words);
  // Returns the name of the command that was parsed; empty if there is none.
  [[nodiscard]] std::string command() const;
  // Returns one line about the mistake, with what to write instead.
  [[nodiscard]] std::string describe(const CLI::ParseError& error) const;
  [[nodiscard]] std::vector<std::string> commands() const;
  // Returns the names of all commands as text: "run, acquire, ... or config".
  [[nodiscard]] std::string all_commands() const;
  // Returns the error message for a word that is no command.
  [[nodiscard]] std::string unknown_command(const std::string& name) const;

  Raw raw;
  CLI::App app;

 private:
  // Returns the long options that a command takes, with their dashes.
  [[nodiscard]] std::vector<std::string> options_of(const std::string& command) const;
  void add_option(CLI::App& sub, const Option& option);
  void add_arguments();
};

}  // namespace redlock::cli
