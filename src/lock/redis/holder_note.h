// The commands that store, extend and delete the note that says who holds a lock
// (lock/core/messages/holder_note.h).
#pragma once

#include <string>
#include <string_view>

#include "lock/core/messages/holder_note.h"
#include "lock/redis/cluster/tag.h"

namespace redlock::redis {

// The key of the note of the holder with this token, which is given as text.
std::string holder_note_key(std::string_view token);
// Appends one command that does what `note` says. Its reply does not matter.
void append_holder_note(std::string& resp, const core::HolderNote& note, const Tag& tag);

}  // namespace redlock::redis
