// Stores keys that are too long for a lock name under their beginning and a digest. That lets the CLI handle
// such locks, and keeps most of an access token in a key off the nodes.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <utility>

#include "agent/keeper/state/key_state.h"
#include "agent/server/base/digest.h"

namespace redlock::agent {

// All agents must agree on this name.
inline std::string stored_name(const std::string& name) {
  if (name.size() <= LockName::kMaxBytes) return name;
  // Clients decode the result of SCAN, so the cut does not split a UTF-8 character.
  std::size_t kept = 64;
  while (kept > 61 && (static_cast<unsigned char>(name[kept]) & 0xC0U) == 0x80) --kept;
  return name.substr(0, kept) + ":sha256:" + digest(name, EVP_sha256());
}

class LongKeys final : public keeper::Store {
 public:
  explicit LongKeys(keeper::Store& locks) : locks_(locks) {}

  keeper::KeyState known(const std::string& name) override { return locks_.known(stored_name(name)); }
  std::optional<keeper::Sighting> last_write(const std::string& name) override {
    return locks_.last_write(stored_name(name));
  }
  void look(const std::string& name, keeper::Looked done) override {
    locks_.look(stored_name(name), std::move(done));
  }
  void peek(const std::string& name, Token expected, keeper::Peeked done) override {
    locks_.peek(stored_name(name), expected, std::move(done));
  }
  void make(const keeper::Change& change, keeper::Made done) override {
    keeper::Change stored = change;
    stored.name = stored_name(change.name);
    locks_.make(stored, std::move(done));
  }

 private:
  keeper::Store& locks_;
};

}  // namespace redlock::agent
