// `redlock inspect`: shows the state of the locks. If any lock has a fault, such as a key that never expires,
// the exit code reports the fault. Otherwise it reports whether the state of any lock is unknown because
// nodes did not answer.
#include <algorithm>

#include "cli/display/lock_table.h"
#include "cli/output/commands.h"
#include "cli/output/json.h"

#include <unistd.h>

namespace redlock::cli {

namespace {

bool not_permitted(const admin::NodeKey& key) {
  return key.cause == Cause::authentication || key.cause == Cause::permission;
}

Exit verdict(const std::vector<admin::Inspection>& inspections) {
  const auto any = [&](auto&& fits) { return std::any_of(inspections.begin(), inspections.end(), fits); };
  if (any([](const admin::Inspection& lock) { return !lock.faults.empty(); })) return Exit::fault;
  if (!any([](const admin::Inspection& lock) { return lock.verdict == admin::Verdict::uncertain; }))
    return Exit::ok;
  const bool denied = any([](const admin::Inspection& lock) {
    return lock.verdict == admin::Verdict::uncertain &&
           std::any_of(lock.nodes.begin(), lock.nodes.end(), not_permitted);
  });
  return denied ? Exit::denied : Exit::no_quorum;
}

// For --held: the exit code says whether all locks are held. If one is certainly not held, the answer is no, even if
// the state of others is unknown.
int answer_held(const std::vector<admin::Inspection>& inspections, Output& output) {
  if (output.json && !output.print(inspection_json(inspections))) return number(Exit::internal);
  const admin::Inspection* unknown = nullptr;
  for (const admin::Inspection& lock : inspections) {
    if (lock.verdict == admin::Verdict::free || lock.verdict == admin::Verdict::split)
      return number(Exit::not_held);
    if (lock.verdict == admin::Verdict::uncertain) unknown = &lock;
  }
  if (unknown == nullptr) return number(Exit::ok);
  output.note("'" + unknown->name +
              "': too few nodes responded to determine whether the lock is held; run without --held to see "
              "the details");
  return number(std::any_of(unknown->nodes.begin(), unknown->nodes.end(), not_permitted) ? Exit::denied
                                                                                         : Exit::no_quorum);
}

}  // namespace

int inspect(const ClientOptions& client, const InspectArguments& arguments, Output& output) {
  const auto inspections = admin::inspect(client, arguments.names);
  if (!inspections) return output.fail(failure(client, inspections.error()));
  if (arguments.held) return answer_held(*inspections, output);
  const std::string text = output.json ? inspection_json(*inspections)
                                       : inspection_table(*inspections, output.colored(STDOUT_FILENO));
  return number(output.print(text) ? verdict(*inspections) : Exit::internal);
}

}  // namespace redlock::cli
