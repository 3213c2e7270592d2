#include "cli/exporter/exposer.h"

#include <fmt/format.h>
#include <prometheus/exposer.h>

#include <exception>
#include <optional>
#include <utility>
#include <vector>

#include "cli/system/listen.h"

namespace redlock::cli {

expected<std::shared_ptr<void>, std::string> expose(ListenAddress& address, std::string_view option,
                                                    std::shared_ptr<::prometheus::Collectable> metrics) {
  struct Served {
    std::shared_ptr<::prometheus::Collectable> metrics;
    std::optional<::prometheus::Exposer> server;
  };
  if (const auto fault = listen_fault(address))
    return unexpected<std::string>(fmt::format("cannot listen on {}: {}; choose another address with {}",
                                               address.text(), *fault, option));
  const auto served = std::make_shared<Served>();
  served->metrics = std::move(metrics);
  try {
    // A connection that sends nothing occupies a thread until its time is over. With these numbers, it takes 150 of
    // them to delay a scrape for the 10 s after which Prometheus gives up.
    served->server.emplace(std::vector<std::string>{"listening_ports", address.text(), "num_threads", "32",
                                                    "request_timeout_ms", "2000"});
  } catch (const std::exception& error) {
    // listen_fault() has found the address free. So for an IPv6 address, the likely cause is that Debian builds the
    // HTTP library civetweb without IPv6.
    const bool v6 = address.host.find(':') != std::string::npos;
    return unexpected<std::string>(fmt::format(
        "cannot listen on {}: {}", address.text(),
        v6 ? "the HTTP library of this system has no IPv6; write an IPv4 address" : error.what()));
  }
  served->server->RegisterCollectable(served->metrics);
  address.port = static_cast<std::uint16_t>(served->server->GetListeningPorts().at(0));
  return served;
}

}  // namespace redlock::cli
