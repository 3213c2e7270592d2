// Reads the connection strings of the .NET libraries Npgsql and MySqlConnector, such as
// Host=db;Database=shop. The prefix `postgresql:` or `mysql:` says which database a string is for. Without
// one, its port or its keys must show that. These functions also read the data source names of libpq (host=db
// dbname=shop) and of Go's MySQL driver (app:secret@tcp(db)/shop), and refuse the strings of SQL Server by
// name.
#pragma once

#include <string>
#include <string_view>

#include "redlock/result.h"

namespace redlock::options {

// Whether the text begins like such a string.
bool is_connection_string(std::string_view text);

// Says which database a string without a prefix is taken for. Empty for any other text.
std::string guessed_database(std::string_view text);

// Returns the URL that means the same. The error quotes nothing.
expected<std::string, std::string> url_of_connection_string(std::string_view text);

}  // namespace redlock::options
