// All nodes are asked at the same time, so that the timeouts of silent nodes do not add up.
#include "admin/access/key_probe.h"

#include <utility>

#include "admin/access/node_admin.h"
#include "admin/base/verdict.h"

namespace redlock::admin {

KeyState state_without_answer(Cause cause) {
  switch (cause) {
    case Cause::timed_out:
    case Cause::connecting:
    case Cause::not_connected:
    case Cause::tls:
    case Cause::disconnected:
    case Cause::backlog:
    case Cause::no_owner:
      return KeyState::unreachable;
    default:
      return KeyState::refused;
  }
}

NodeKey failed_key(Cause cause, std::string text) {
  NodeKey key;
  key.state = state_without_answer(cause);
  key.cause = cause;
  key.text = std::move(text);
  return key;
}

std::vector<Inspection> probe_keys(OneShot& shot, const ClientOptions& options,
                                   std::span<const LockName> names, const LeftOut& left_out) {
  const auto& labels = shot.engine().labels();
  std::vector<Inspection> inspections(names.size());
  std::size_t missing = 0;
  for (std::size_t i = 0; i < names.size(); ++i) {
    Inspection& inspection = inspections[i];
    inspection.name = names[i].str();
    inspection.nodes.resize(labels.size());
    const std::string key = options.prefix + inspection.name;
    for (std::size_t n = 0; n < labels.size(); ++n) {
      NodeKey& answer = inspection.nodes[n];
      if (n < left_out.size() && left_out[n]) {
        answer = *left_out[n];
        continue;
      }
      ++missing;
      shot.node(n).read_key(key, [&answer, &missing](NodeKey found) {
        --missing;
        answer = std::move(found);
      });
    }
  }
  shot.run_until([&missing] { return missing == 0; });
  for (auto& inspection : inspections) {
    for (std::size_t n = 0; n < labels.size(); ++n) inspection.nodes[n].node = labels[n];
    set_verdict(inspection);
  }
  return inspections;
}

}  // namespace redlock::admin
