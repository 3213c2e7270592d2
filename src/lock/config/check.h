// The structured result after validate(const ClientOptions&).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "lock/config/text/setting_name.h"
#include "redlock/node_url.h"
#include "redlock/options.h"

namespace redlock::options {

struct Checked {
  std::optional<Error> error;
  bool has_bad_nodes = false;  // the error begins with an error in ClientOptions::nodes
  std::vector<NodeUrl> urls;   // one for each node, unless there is an error
};

Checked check(const ClientOptions& options, const SettingNames& name = setting_name);

// Parses the URLs, and skips invalid ones.
std::vector<NodeUrl> valid_urls(const std::vector<std::string>& nodes);

}  // namespace redlock::options
