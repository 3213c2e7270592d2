// Reads the URL of one hash slot of a Redis Cluster.
#pragma once

#include <string_view>

#include "lock/config/text/url_parts.h"

namespace redlock::options {

// `text` is what follows redis+cluster://.
Fault parse_cluster_url(std::string_view text, NodeUrl& url);

}  // namespace redlock::options
