// Puts commands into one hash slot of a Redis Cluster: each key and channel gets {tag} in front, also those that scripts
// name. So the rest of this folder writes commands for a server of its own, and those users pay nothing for clusters.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace redlock::redis {

class Tagged {
 public:
  explicit Tagged(std::string_view tag);

  // Appends to `out` what to send for `commands`, which are whole commands in RESP. Each keeps its one reply. Messages
  // become sharded ones, and the guard's INFO also asks about MIGRATE.
  void rewrite(std::string_view commands, std::string& out);

 private:
  void append(std::string_view original, std::string& out);

  std::string prefix_;
  std::string check_;                    // the guard's check, rewritten once, since it follows every vote
  std::vector<std::string_view> words_;  // of the current command
};

// Removes {tag} from the name of a key or channel.
inline std::string_view without_tag(std::string_view name) {
  return name.starts_with('{') ? name.substr(name.find('}') + 1) : name;
}

// The text of a script for a slot. Its first key must have the tag.
std::string slot_script_text(std::string_view text);

}  // namespace redlock::redis
