#include "proxy/commands.h"

#include <fmt/format.h>

#include <charconv>
#include <optional>
#include <sstream>

namespace redlock::chaos {
namespace {

std::string error(const std::string& what) {
  return fmt::format(R"({{"ok":false,"error":"{}"}})", what);
}

std::string pair(const std::array<std::uint64_t, 2>& both) {
  return fmt::format("[{},{}]", both[0], both[1]);
}

std::string report(const Proxy& proxy) {
  std::string connections;
  for (const auto& listener : proxy.listeners)
    connections += fmt::format("{}{}", connections.empty() ? "" : ",", listener->connections());
  const Counters& c = proxy.counters;
  return fmt::format(
      R"({{"ok":true,"connections":[{}],"accepted":{},"refused":{},"reset":{},"truncated":{},"half_open":{},)"
      R"("unreachable":{},"passed":{},"dropped":{},"held":{},"stalled":{},"delayed":{}}})",
      connections, c.accepted, c.refused, c.reset, c.truncated, c.half_open, c.unreachable, pair(c.passed),
      pair(c.dropped), pair(c.held), pair(c.stalled), pair(c.delayed));
}

std::optional<std::int64_t> number(const std::string& word) {
  std::int64_t value = 0;
  const auto read = std::from_chars(word.data(), word.data() + word.size(), value);
  if (read.ec != std::errc{} || read.ptr != word.data() + word.size() || value < 0) return std::nullopt;
  return value;
}

using Arguments = std::vector<std::string>;

// Returns the network conditions of one direction after a command, or nothing if its arguments are invalid.
std::optional<Conditions> changed(Conditions conditions, const Arguments& arguments) {
  const std::string& verb = arguments[0];
  std::vector<std::int64_t> numbers;
  for (std::size_t i = 2; i < arguments.size(); ++i) {
    const auto value = number(arguments[i]);
    if (!value) return std::nullopt;
    numbers.push_back(*value);
  }
  const std::size_t count = numbers.size();
  if (verb == "delay" && (count == 1 || count == 2)) {
    conditions.delay_us = numbers[0];
    conditions.jitter_us = count == 2 ? numbers[1] : 0;
  } else if (verb == "loss" && count == 2 && numbers[0] <= 100) {
    conditions.loss_percent = static_cast<int>(numbers[0]);
    conditions.stall_us = numbers[1];
  } else if (verb == "throttle" && count == 1) {
    conditions.bytes_per_s = numbers[0];
  } else if (verb == "truncate" && count == 1) {
    conditions.truncate_below = numbers[0];
  } else if (verb == "hold" && count == 0) {
    conditions.passage = Passage::held;
  } else if (verb == "drop" && count == 0) {
    conditions.passage = Passage::dropped;
  } else {
    return std::nullopt;
  }
  return conditions;
}

std::optional<std::vector<Direction>> directions(const std::string& word) {
  if (word == "up") return std::vector{Direction::up};
  if (word == "down") return std::vector{Direction::down};
  if (word == "both") return std::vector{Direction::up, Direction::down};
  return std::nullopt;
}

bool to_whole_listener(Listener& listener, const std::string& verb, const Proxy& proxy) {
  if (verb == "refuse") {
    listener.refuse(true);
  } else if (verb == "reset") {
    listener.reset_all();
  } else if (verb == "half-open") {
    listener.leave_clients();
  } else if (verb == "heal") {
    listener.heal(proxy.usual);
  } else {
    return false;
  }
  return true;
}

// Executes a command for these listeners, which are the proxy's ports (listener.h). Returns false if there is
// no such command.
bool to_listeners(const Proxy& proxy, const std::vector<Listener*>& listeners, const Arguments& arguments) {
  if (arguments.size() == 1) {
    for (Listener* const listener : listeners)
      if (!to_whole_listener(*listener, arguments[0], proxy)) return false;
    return true;
  }
  const auto which = directions(arguments[1]);
  if (!which || !changed({}, arguments)) return false;
  for (Listener* const listener : listeners) {
    for (const Direction direction : *which)
      listener->change(direction,
                       [&](Conditions& conditions) { conditions = *changed(conditions, arguments); });
    listener->conditions_changed();
  }
  return true;
}

bool to_proxy(Proxy& proxy, const Arguments& arguments) {
  if (arguments[0] == "counters" && arguments.size() == 1) return true;
  if (arguments[0] == "move" && arguments.size() == 2) {
    sockaddr_in server{};
    if (!read_address(arguments[1], server)) return false;
    for (const auto& listener : proxy.listeners) listener->lead_to(server);
    return true;
  }
  if (arguments[0] != "usual" || arguments.size() != 3) return false;
  const auto delay = number(arguments[1]);
  const auto jitter = number(arguments[2]);
  if (!delay || !jitter) return false;
  for (Conditions& conditions : proxy.usual) conditions = {.delay_us = *delay, .jitter_us = *jitter};
  for (const auto& listener : proxy.listeners) listener->heal(proxy.usual);
  return true;
}

}  // namespace

std::string obey(Proxy& proxy, const std::string& line) {
  std::istringstream stream(line);
  Arguments arguments;
  for (std::string word; stream >> word;) arguments.push_back(word);
  std::vector<Listener*> listeners;
  if (arguments.size() > 2 && arguments[0] == "listener") {
    const auto at = number(arguments[1]);
    if (!at || static_cast<std::size_t>(*at) >= proxy.listeners.size())
      return error("there is no such listener");
    listeners = {proxy.listeners[static_cast<std::size_t>(*at)].get()};
    arguments.erase(arguments.begin(), arguments.begin() + 2);
  } else {
    for (const auto& listener : proxy.listeners) listeners.push_back(listener.get());
  }
  if (arguments.empty()) return error("an empty line is no command");
  if (!to_proxy(proxy, arguments) && !to_listeners(proxy, listeners, arguments))
    return error("no such command; see commands.h");
  return report(proxy);
}

bool read_address(const std::string& text, sockaddr_in& out) {
  const std::size_t colon = text.rfind(':');
  if (colon == std::string::npos) return false;
  const auto port = number(text.substr(colon + 1));
  if (!port || *port > 65535) return false;
  return uv_ip4_addr(text.substr(0, colon).c_str(), static_cast<int>(*port), &out) == 0;
}

}  // namespace redlock::chaos
