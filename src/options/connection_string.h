// Reads the connection strings of Npgsql and MySqlConnector, such as Host=db;Database=shop;Username=app. `postgresql:` or
// `mysql:` before the string says which database it is for. Without that, its port or its keys must tell.
#pragma once

#include <string>
#include <string_view>

#include "redlock/result.h"

namespace redlock::options {

// Whether the text begins like such a string.
bool is_connection_string(std::string_view text);

// Returns the URL that means the same. The error quotes nothing.
expected<std::string, std::string> url_of_connection_string(std::string_view text);

}  // namespace redlock::options
