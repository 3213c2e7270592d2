// Finds the connection strings of StackExchange.Redis in a list of nodes. Such a string has commas, and its
// password may have any other separator. So it ends only with its quotes or its line.
#pragma once

#include <string_view>
#include <vector>

namespace redlock::options {

// Splits a list into quoted texts, lines with a connection string, and the text between them. The pieces have
// no quotes. An empty piece stands for an empty entry.
std::vector<std::string_view> list_pieces(std::string_view list);

// Whether the list consists of several quoted texts, so that its first and last quote are no pair.
bool is_list_of_quoted(std::string_view list);

}  // namespace redlock::options
