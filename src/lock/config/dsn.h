// Reads the data source names of libpq (host=db dbname=shop) and of Go's MySQL driver (app:secret@tcp(db)/shop).
// Errors quote nothing, since any part may be a password.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "lock/config/text/url_parts.h"
#include "redlock/result.h"

namespace redlock::options {

bool is_libpq_dsn(std::string_view text);
// Stores the values by their keywords, in lower case.
Fault read_libpq_dsn(std::string_view text, std::map<std::string, std::string>& values);

bool is_go_dsn(std::string_view text);
// Returns the URL that means the same.
expected<std::string, std::string> url_of_go_dsn(std::string_view text);

}  // namespace redlock::options
