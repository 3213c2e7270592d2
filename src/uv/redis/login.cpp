#include "uv/redis/login.h"

#include <utility>

#include "options/password_file.h"

namespace redlock::uv {

expected<std::string, std::string> begin_login(const HostContext& shared, const NodeUrl& url,
                                               Handshake& handshake) {
  if (!shared.password_file.empty() && !url.has_password) {
    auto password = options::read_password_file(shared.password_file);
    if (!password) return unexpected<std::string>(std::move(password.error()));
    handshake.use_password(std::move(*password));
  }
  return handshake.begin();
}

}  // namespace redlock::uv
