// How `break` talks to its user: it asks for confirmation, and shows progress while it waits.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>

#include "cli/output/output.h"
#include "cli/system/signals.h"

namespace redlock::cli {

struct Confirmation {
  bool yes = false;
  int signal = 0;
};

Confirmation ask_to_confirm(std::string_view question, Signals& signals);

// Returns a sentence on how long the break takes if the keys have this much time `left`. Queries the nodes.
std::string expected_wait(const ClientOptions& client, std::chrono::milliseconds left);

using ShowProgress = std::function<void(std::string line)>;

// The library's calls block, so `work` runs in a thread of its own while this one reads signals. Returns the
// signal because of which `work` was asked to stop, or 0.
int work_until_signal(const std::function<void(const std::stop_token&, const ShowProgress&)>& work,
                      Signals& signals, const Output& output);

// Returns advice to add to a message about a name that is not held, or an empty text.
std::string pattern_advice(std::string_view name);

}  // namespace redlock::cli
