#include "agent/keeper/commands/signal_program.h"

#include <algorithm>
#include <utility>

namespace redlock::keeper {

Program signal_program(const Change& change, const Nodes& nodes) {
  const LockPlace place = LockPlace::of(change.name);
  // If its keys outlived a node's quarantine, stale data could deliver it a second time.
  const Millis longest = std::max((nodes.config().max_ttl - nodes.margin()) / 2, Millis{1});
  const auto set = [change, longest, name = place.key](Transaction& keys) {
    Key& key = keys.at(name);
    if (auto refusal = keys.refusal(name, Contents::Type::signal)) return std::move(*refusal);
    if (key.is_foreign()) return Reply::nil();
    key.exists = key.changed = key.sets_ttl = true;
    key.contents = {Contents::Type::signal, change.value};
    key.ttl = std::min(change.ttl, longest);
    return Reply::ok();
  };
  return {{place.key}, place.database, set};
}

}  // namespace redlock::keeper
