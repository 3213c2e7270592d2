// Checks the names of locks, and makes any bytes printable.
#include "redlock/name.h"

#include "lock/core/base/failure.h"
#include "lock/core/base/hex.h"

namespace redlock {

expected<LockName, Error> LockName::make(std::string name) {
  if (name.empty()) return core::failure(ErrorCode::invalid, "a lock name cannot be empty");
  if (name.size() > kMaxBytes)
    return core::failure(ErrorCode::invalid, "a lock name is limited to " + std::to_string(kMaxBytes) +
                                                 " bytes; this one has " + std::to_string(name.size()));
  return LockName(std::move(name));
}

std::string printable(std::string_view bytes) {
  std::string out;
  out.reserve(bytes.size());
  for (const char& c : bytes) out += c >= ' ' && c <= '~' ? std::string(1, c) : "\\x" + core::hex({&c, 1});
  return out;
}

}  // namespace redlock
