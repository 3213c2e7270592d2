// Turns the named settings of the C interface into ClientOptions.
#pragma once

#include <span>

#include "redlock/c.h"
#include "redlock/options.h"
#include "redlock/result.h"

namespace redlock::c {

struct Settings {
  ClientOptions client;
  bool logs = false;
  bool asks_for_credentials = false;
};

expected<Settings, Error> read_settings(std::span<const redlock_setting> settings, Settings read = {});
// The same on top of the configuration file and the environment.
expected<Settings, Error> read_config(const char* file, std::span<const redlock_setting> settings);

}  // namespace redlock::c
