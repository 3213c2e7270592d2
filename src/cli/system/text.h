// Checks and converts text from outside: names, settings files, environment.
#pragma once

#include <string>

#include "lock/config/text/visible_text.h"
#include "lock/config/text_file.h"

namespace redlock::cli {

using options::decoded;
using options::first_unprintable;
using options::trimmed;
using options::visible;

// Returns the local time as 22:14:03.
std::string clock_of_wall();

}  // namespace redlock::cli
