// Makes the table of docs/reference/settings.md: every option that a configuration file may have, with its
// default, its environment variable, and the field of the library with the same meaning. The page of the
// commands has the descriptions.
#include <fmt/format.h>

#include <string>
#include <vector>

#include "cli/pages/pages.h"
#include "cli/settings/option_text.h"
#include "cli/settings/options_table.h"

namespace redlock::cli {

namespace {

std::string code(std::string_view text) {
  return text.empty() ? std::string() : fmt::format("`{}`", text);
}

std::string default_cell(const Option& option) {
  if (!option.default_text.empty()) return std::string(option.default_text);
  return option.default_value == nullptr ? std::string() : code(option.default_value);
}

std::string row(const std::vector<std::string>& cells) {
  std::string line = "|";
  for (const std::string& cell : cells) line += cell.empty() ? " |" : fmt::format(" {} |", cell);
  return line + "\n";
}

std::string head(const std::vector<std::string>& cells) {
  std::string rule = "|";
  for (std::size_t i = 0; i < cells.size(); ++i) rule += "---|";
  return "\n" + row(cells) + rule + "\n";
}

// Returns the name of the library's field without its struct, which the heading of the table names.
std::string_view client_field(const Option& option) {
  constexpr std::string_view kClient = "ClientOptions::";
  return option.field.substr(option.field.starts_with(kClient) ? kClient.size() : 0);
}

}  // namespace

std::string settings_page(const std::string& page) {
  std::string table = head({"option", "default", "environment", "field of `ClientOptions`"});
  for (const Option& option : kOptions) {
    if (!option.in_file) continue;
    table += row({code(usage_of(option)), default_cell(option),
                  code(option.variable == nullptr ? "" : option.variable), code(client_field(option))});
  }
  return with_part(page, "<!-- options: begin -->", "<!-- options: end -->", table + "\n");
}

}  // namespace redlock::cli
