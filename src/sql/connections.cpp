// See connections.h.
#include "sql/connections.h"

#include <utility>

#include "options/password_file.h"
#include "process/descriptors.h"

namespace redlock::sql {

expected<std::unique_ptr<Connection>, std::string> Connections::open(Connection::Events events) {
  NodeUrl url = url_;
  if (!shared_.password_file.empty() && !url.has_password) {
    auto password = options::read_password_file(shared_.password_file);
    if (!password) return unexpected<std::string>(password.error());
    url.password = std::move(*password);
    url.has_password = true;
  }
  process::occupy_standard_descriptors();
  auto connection = driver_.connect(shared_.loop, url, shared_.tls.options(), std::move(events));
  shared_.lifetime->add();
  return connection;
}

void Connections::close(std::unique_ptr<Connection> connection) {
  Closing& closing = *closing_.emplace_back(std::make_unique<Closing>(Closing{std::move(connection)}));
  // The last statement of the callback may destroy this object, and the connection with it.
  closing.connection->close([&closing, lifetime = shared_.lifetime] {
    closing.closed = true;
    lifetime->drop();
  });
}

void Connections::tidy() {
  std::erase_if(closing_, [](const auto& closing) { return closing->closed; });
}

}  // namespace redlock::sql
