#include "lock/redis/holder_note.h"

#include "lock/redis/codec.h"

namespace redlock::redis {

std::string holder_note_key(std::string_view token) {
  return "redlock:holder:" + std::string(token);
}

void append_holder_note(std::string& resp, const core::HolderNote& note, const Tag& tag) {
  const std::string key = holder_note_key(note.token.to_string()).insert(0, tag.prefix());
  const std::string ttl = std::to_string(note.ttl.count());
  if (note.ttl == core::Millis{0}) {
    append_command(resp, {"DEL", key});
  } else if (note.text.empty()) {
    append_command(resp, {"PEXPIRE", key, ttl});
  } else {
    append_command(resp, {"SET", key, note.text, "PX", ttl});
  }
}

}  // namespace redlock::redis
