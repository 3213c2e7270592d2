#include "databases/sql/access/connections.h"

#include <algorithm>
#include <utility>

#include "databases/sql/access/provided_login.h"
#include "databases/url/database_parameters.h"
#include "lock/config/password_file.h"
#include "lock/os/descriptors.h"

namespace redlock::sql {

Connections::Connections(net::HostContext& shared, const NodeUrl& url, const Driver& driver)
    : shared_(shared),
      url_(url),
      driver_(driver),
      hosts_{{url.host, url.port}},
      timeout_(shared.connect_timeout) {
  // configure() has checked the parameters.
  auto read = options::read_parameters(url).value_or(options::DatabaseParameters{});
  url_.parameters = std::move(read.for_driver);
  hosts_.insert(hosts_.end(), read.further_hosts.begin(), read.further_hosts.end());
  timeout_ = std::max(timeout_, read.connect_timeout);
}

void Connections::use_next_host() {
  std::rotate(hosts_.begin(), hosts_.begin() + 1, hosts_.end());
  url_.host = hosts_.front().host;
  url_.port = hosts_.front().port;
}

bool Connections::has_provider() const {
  return net::NodeCredentials::are_needed(shared_, url_);
}

expected<std::unique_ptr<Connection>, std::string> Connections::open(Connection::Events events, Waits waits) {
  return open_at(hosts_.front(), std::move(events), std::move(waits));
}

expected<std::unique_ptr<Connection>, std::string> Connections::open_at(const NodeUrl::Endpoint& host,
                                                                        Connection::Events events,
                                                                        Waits waits) {
  NodeUrl url = url_;
  url.host = host.host;
  url.port = host.port;
  if (has_provider()) {
    shared_.lifetime->add();
    return std::make_unique<ProvidedLogin>(shared_, *this, std::move(url), std::move(events),
                                           std::move(waits));
  }
  if (!shared_.password_file.empty() && !url.has_password) {
    auto password = options::read_password_file(shared_.password_file);
    if (!password) return unexpected<std::string>(password.error());
    url.password = std::move(*password);
    url.has_password = true;
  }
  return connect(url, std::move(events));
}

std::unique_ptr<Connection> Connections::connect(const NodeUrl& url, Connection::Events events) {
  os::occupy_standard_descriptors();
  const Access access = shared_.read_only ? Access::read_only : Access::read_write;
  auto connection = driver_.connect(shared_.loop, url, shared_.tls.options(), std::move(events), access);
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
