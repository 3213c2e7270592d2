// Reports the state of this service to a service manager such as systemd, for units with Type=notify.
#pragma once

#include <string_view>

namespace redlock::cli {

// `state`: READY=1 or STOPPING=1. Does nothing if no service manager has started this process.
void tell_service_manager(std::string_view state);

}  // namespace redlock::cli
