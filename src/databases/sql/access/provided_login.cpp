// An event may close this object, which may then be destroyed at once. So each event is the last statement,
// and is called through a copy.
#include "databases/sql/access/provided_login.h"

#include "lock/config/password_file.h"

namespace redlock::sql {

ProvidedLogin::ProvidedLogin(net::HostContext& shared, Connections& connections, NodeUrl url, Events events,
                             Connections::Waits waits)
    : connections_(connections),
      url_(std::move(url)),
      events_(std::move(events)),
      waits_(std::move(waits)),
      credentials_(std::make_unique<net::NodeCredentials>(shared, url_, nullptr)) {
  credentials_->get(url_, connect_with_credentials());
}

net::NodeCredentials::Done ProvidedLogin::connect_with_credentials() {
  return [this, ended = events_.ended](const std::optional<net::Failure>& failure) {
    failure ? ended(failure->reply.cause, failure->text) : connect();
  };
}

void ProvidedLogin::connect() {
  const net::Login login = credentials_->latest();
  url_.user = login->user;
  url_.has_password = login->password != options::kNoPassword;
  url_.password = url_.has_password ? login->password : std::string();
  Events events = events_;
  events.ready = [this, login, ready = events_.ready] {
    ready_ = true;
    credentials_->accepted(login);
    ready();
  };
  events.ended = [this, login](Cause cause, std::string text) { on_ended(login, cause, std::move(text)); };
  inner_ = connections_.connect(url_, std::move(events));
  if (waits_) waits_(false);
}

void ProvidedLogin::on_ended(const net::Login& login, Cause cause, std::string text) {
  if (!ready_ && cause == Cause::authentication &&
      credentials_->get_others(login, connect_with_credentials())) {
    connections_.close(std::move(inner_));
    if (waits_) waits_(true);
    return;
  }
  if (cause == Cause::authentication && credentials_->may_lag()) cause = Cause::not_connected;
  const auto ended = events_.ended;
  ended(cause, std::move(text));
}

void ProvidedLogin::close(std::function<void()> closed) {
  credentials_.reset();
  if (inner_) connections_.close(std::move(inner_));
  closed();
}

}  // namespace redlock::sql
