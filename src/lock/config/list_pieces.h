// Reads what surrounds the entries of a list of nodes, and finds the connection strings of
// StackExchange.Redis in it. Such a string has commas, and its password may have any other separator. So it
// ends only with its quotes or its line.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace redlock::options {

// Splits a list into quoted texts, lines with a connection string, and the text between them. The pieces have
// no quotes. An empty piece stands for an empty entry.
std::vector<std::string_view> list_pieces(std::string_view list);

// Returns the number of quoted texts in the list, or 0 if it contains anything else.
std::size_t count_quoted(std::string_view list);

// Removes the list syntax of JSON, YAML, TOML, Python and shells: brackets, dashes, triple quotes, and
// backslashes between lines. Syntax that could be misread stays, and makes the list invalid.
std::string plain_list(std::string_view list);
// Returns `error`, which is about an entry of `list`, changed to name such syntax if there is any.
std::string with_syntax_advice(std::string error, std::string_view list);

}  // namespace redlock::options
