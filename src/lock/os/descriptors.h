// The standard descriptors 0, 1 and 2, which belong to the program and may be closed, full or broken.
#pragma once

#include <string>

namespace redlock::os {

// Opens descriptors 0, 1 and 2, if they are closed, in a way that makes reads and writes fail as before. Call
// it before opening others. Otherwise a socket could get one of these numbers and receive printed text, and
// libuv would abort when it closes such a descriptor. Programs that this process starts still find them
// closed.
void occupy_standard_descriptors();

// Writes `text` to stderr on another thread, so that a full pipe cannot stall the event loop and a broken one
// raises no SIGPIPE. Drops the text if an earlier one is still being written.
void print_in_background(std::string text);

}  // namespace redlock::os
