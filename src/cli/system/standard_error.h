// Writes to standard error, which may not take anything for a long time: a pipe that nobody reads, or a terminal after
// ^S. That must neither delay the extension of a lease, nor keep the program from ending. So a thread of its own writes,
// and nobody waits for it once it has stood still for two seconds.
#pragma once

#include <string>

namespace redlock::cli {

// Returns at once. If very many texts wait, the oldest are dropped.
void queue_error(std::string text);
// Waits until all texts are written, or the thread stands still.
void flush_errors();
// Both in one.
void write_error(std::string text);

}  // namespace redlock::cli
