// All nodes are asked at the same time, so that the timeouts of silent nodes do not add up.
#include "admin/access/key_probe.h"

#include <algorithm>
#include <chrono>
#include <memory>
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
                                   std::span<const LockName> names, const LeftOut& left_out, Await await) {
  const auto& labels = shot.engine().labels();
  std::vector<Inspection> inspections(names.size());
  std::size_t missing = 0;
  std::vector<std::size_t> answers(labels.size());     // by node, without those that say it is unreachable
  const auto is_over = std::make_shared<bool>(false);  // replies may arrive after this function has returned
  const auto began = std::chrono::steady_clock::now();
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
      answer = failed_key(Cause::timed_out, {});
      shot.node(n).read_key(key, [&answer, &missing, &count = answers[n], is_over](NodeKey found) {
        if (*is_over) return;
        --missing;
        if (found.state != KeyState::unreachable) ++count;
        answer = std::move(found);
      });
    }
  }
  const auto has_majority = [&] {
    return std::ranges::count(answers, names.size()) > std::ssize(answers) / 2;
  };
  shot.run_until([&] { return missing == 0 || (await == Await::majority && has_majority()); });
  const auto took = std::chrono::ceil<core::Millis>(std::chrono::steady_clock::now() - began);
  if (missing > 0)
    shot.engine().run_until([&] { return missing == 0; }, std::max(took, options.min_node_timeout));
  *is_over = true;
  for (auto& inspection : inspections) {
    for (std::size_t n = 0; n < labels.size(); ++n) inspection.nodes[n].node = labels[n];
    set_verdict(inspection);
  }
  return inspections;
}

}  // namespace redlock::admin
