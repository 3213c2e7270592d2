// The pages under docs/ that are made from the table of options. Each function gets the present text of a
// page and returns the new one.
#pragma once

#include <string>
#include <string_view>

namespace redlock::cli {

// Returns `page` with `content` in place of the lines between the lines `begin` and `end`. Throws
// std::runtime_error if `begin` or `end` is missing.
std::string with_part(const std::string& page, std::string_view begin, std::string_view end,
                      const std::string& content);

std::string commands_page(const std::string& page);  // docs/reference/commands.md: between its two markers
std::string settings_page(const std::string& page);  // docs/reference/settings.md: between its two markers
std::string manual_page(const std::string& page);    // docs/man/redlock.1: the parts between its markers
std::string sample_file(const std::string& page);    // docs/redlock.conf: all of it

}  // namespace redlock::cli
