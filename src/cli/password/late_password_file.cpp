#include "cli/password/late_password_file.h"

#include <string>

#include "cli/settings/settings.h"
#include "lock/config/password_file.h"

namespace redlock::cli {

void watch_late_password_file(ClientOptions& client) {
  const char* const variable = OptionName("password-file")->variable;
  const char* const path = environment(variable);
  if (path == nullptr || client.password || client.password_file || client.credentials) return;
  const auto read = [path = std::string(path)](const CredentialsRequest&) {
    return Credentials{.password =
                           options::read_password_file(path).value_or(std::string(options::kNoPassword))};
  };
  client.credentials = {read, {.name = variable}};
}

}  // namespace redlock::cli
