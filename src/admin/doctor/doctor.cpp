// The library's part of `redlock doctor`: reads facts from the nodes, then checks them.
#include "admin/access/one_shot.h"
#include "admin/doctor/doctor_facts.h"
#include "redlock/guard_admin.h"

namespace redlock::admin {

expected<std::vector<Finding>, Error> doctor(const ClientOptions& options, const DoctorOptions& call) {
  auto shot = OneShot::open_to_look(options);
  if (!shot) return unexpected<Error>(std::move(shot.error()));
  return run_checks(options, gather_facts(options, *shot, call));
}

std::string_view to_string(Severity severity) {
  switch (severity) {
    case Severity::note:
      return "note";
    case Severity::warning:
      return "warning";
    case Severity::error:
      return "error";
  }
  return "?";
}

}  // namespace redlock::admin
