// The HTTP server for metrics.
#pragma once

#include <prometheus/collectable.h>

#include <memory>
#include <string>
#include <string_view>

#include "cli/settings/arguments.h"
#include "redlock/result.h"

namespace redlock::cli {

// Serves the metrics as long as the result exists. Sets the port of `address` if it was 0. `option` is the
// command-line option that sets the address, for the error message.
expected<std::shared_ptr<void>, std::string> expose(ListenAddress& address, std::string_view option,
                                                    std::shared_ptr<::prometheus::Collectable> metrics);

}  // namespace redlock::cli
