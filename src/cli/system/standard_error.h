// Writes to standard error, which may block for a long time: it may be a pipe that nobody reads, or a
// terminal after ^S. That must neither delay the extension of a lease, nor keep the CLI from ending. So a
// separate thread writes, and callers stop waiting for it once it has made no progress for two seconds.
#pragma once

#include <string>

namespace redlock::cli {

// Queues the text and returns at once. If the queue is full, the oldest text is dropped.
void queue_error(std::string text);
// Waits until all texts are written, or the writing thread has made no progress for two seconds.
void flush_errors();
// Calls queue_error(), and then flush_errors().
void write_error(std::string text);

}  // namespace redlock::cli
