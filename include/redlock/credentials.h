// Credentials that expire, such as the tokens of cloud providers. See docs/operate/credentials.md.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <type_traits>
#include <utility>

#include "redlock/result.h"

namespace redlock {

// The server for which the client needs credentials. For a Redis Cluster, it is the first member in the URL.
struct CredentialsRequest {
  std::string node{};      // NodeUrl::label()
  std::string host{};      // behind Sentinels, that of the current master; for a Unix socket, its path
  std::uint16_t port = 0;  // 0 for a Unix socket
  std::string user{};      // from the URL or ClientOptions::user; may be empty
  std::stop_token stop{};  // fires when a client finds that the call has timed out
};

// What a provider returns.
struct Credentials {
  std::string user{};  // empty: CredentialsRequest::user
  std::string password{};
  // Without a value, the client reads it from the password if that is a JSON Web Token or a token of AWS IAM.
  std::optional<std::chrono::system_clock::time_point> expires{};
};

// How the client names a provider, and how long and how often it calls it.
struct CredentialsOptions {
  std::string name = "the credentials provider";  // for errors and log lines
  // The time limit of one call. It does not count towards ClientOptions::connect_timeout.
  std::chrono::milliseconds timeout{8000};
  // How often to call the function if it is unknown when the credentials expire.
  std::chrono::milliseconds refresh{60000};
};

// A function that returns credentials, and its latest results. Copies share these results. So all clients and
// administration calls with the same options cause one call for each server, however many connections they
// open.
//
// The client calls the function again when a third of the credentials' remaining lifetime has passed, and
// when a server refuses them. It then logs in again on its open connections to Redis.
//
// Each call has a thread of its own and may block. Calls may run at the same time. Nobody waits for the
// thread, so a call may outlive the client: the function must own everything that it uses.
//
// The text of a returned error appears in errors and log lines, so it must not contain a secret. The text of
// an exception never appears.
class CredentialsProvider {
 public:
  using Function = std::function<expected<Credentials, std::string>(const CredentialsRequest&)>;

  CredentialsProvider() = default;
  template <class Callable>
  requires std::is_invocable_r_v<Function::result_type, Callable&, const CredentialsRequest&>
  // NOLINTNEXTLINE(google-explicit-constructor): lets users assign a lambda to ClientOptions::credentials
  CredentialsProvider(Callable callable, CredentialsOptions options = {}) {
    if (Function function = std::move(callable))
      shared_ = std::make_shared<Shared>(Shared{std::move(function), std::move(options), nullptr});
  }

  explicit operator bool() const { return shared_ != nullptr; }
  // Call this only if there is a function.
  [[nodiscard]] const CredentialsOptions& options() const { return shared_->options; }

 private:
  friend struct CredentialsAccess;
  struct Shared {
    Function function;
    CredentialsOptions options;
    std::shared_ptr<void> results;
  };
  std::shared_ptr<Shared> shared_;
};

}  // namespace redlock
