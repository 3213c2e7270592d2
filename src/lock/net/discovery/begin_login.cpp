#include "lock/net/discovery/begin_login.h"

#include <utility>

#include "lock/config/password_file.h"

namespace redlock::net {

expected<std::string, std::string> begin_login(const HostContext& shared, const NodeUrl& url,
                                               const Credentials* provided, Handshake& handshake) {
  if (provided != nullptr && provided->password != options::kNoPassword) {
    handshake.use_user(provided->user);
    handshake.use_password(provided->password);
  } else if (!shared.password_file.empty() && !url.has_password) {
    auto password = options::read_password_file(shared.password_file);
    if (!password) return unexpected<std::string>(std::move(password.error()));
    handshake.use_password(std::move(*password));
  }
  return handshake.begin();
}

}  // namespace redlock::net
