// The library's reader of settings, for all options of the CLI.
#pragma once

#include "cli/settings/parsed_options.h"
#include "lock/settings/node_list.h"    // IWYU pragma: export
#include "lock/settings/secrets.h"      // IWYU pragma: export
#include "lock/settings/suggest.h"      // IWYU pragma: export
#include "lock/settings/usage_error.h"  // IWYU pragma: export

namespace redlock::cli {

struct Settings : Sources {
  using Sources::Sources;
  [[nodiscard]] auto find(OptionName option) const { return Sources::find(*option); }
  [[nodiscard]] auto duration(OptionName option) const { return Sources::duration(*option); }
};

}  // namespace redlock::cli
