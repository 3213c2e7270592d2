// Besides our own names, the keys are those of OAuth 2 (RFC 6749), of `az account get-access-token`, and of
// `vault read -format=json`. So these tools need no filter.
#include "cli/password/password_output.h"

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <nlohmann/json.hpp>
#include <optional>

#include "lock/config/text_file.h"
#include "lock/config/token_expiry.h"
#include "lock/core/base/fields.h"

namespace redlock::cli {

namespace {

using Printed = nlohmann::ordered_json;  // the type that the CLI's other JSON has, which saves code
using options::WallTime;

constexpr int kMaxJsonDepth = 32;  // ordered_json copies values recursively

unexpected<std::string> bad_output(std::string why) {
  return unexpected<std::string>(std::move(why));
}

const Printed* first_member(const Printed& object, std::initializer_list<const char*> keys) {
  for (const char* key : keys)
    if (const auto found = object.find(key); found != object.end() && !found->is_null()) return &*found;
  return nullptr;
}

// Some tools print numbers as strings.
std::optional<std::int64_t> seconds_in(const Printed& value) {
  double seconds = -1;
  if (value.is_number()) seconds = value.get<double>();
  if (value.is_string())
    seconds = static_cast<double>(core::parse_number<std::int64_t>(value.get<std::string>()).value_or(-1));
  return seconds >= 0 && seconds < 1e15 ? std::optional(static_cast<std::int64_t>(seconds)) : std::nullopt;
}

expected<std::optional<WallTime>, std::string> expiry_in(const Printed& object, WallTime began) {
  if (const Printed* at = first_member(object, {"expires", "expires_on", "expires_at"})) {
    const auto seconds = seconds_in(*at);
    const auto time = seconds           ? options::unix_time(*seconds)
                      : at->is_string() ? options::read_timestamp(at->get_ref<const std::string&>())
                                        : std::nullopt;
    if (time) return time;
    return bad_output(
        "the expiry in its output must be a Unix timestamp in seconds, or a date and time such as "
        "2030-01-31T12:00:00Z");
  }
  const Printed* ttl = first_member(object, {"expires_in", "lease_duration"});
  if (ttl == nullptr) return std::nullopt;
  const auto seconds = seconds_in(*ttl);
  if (!seconds || !options::unix_time(std::chrono::system_clock::to_time_t(began) + *seconds))
    return bad_output("\"expires_in\" is not a number of seconds");
  if (*seconds == 0) return std::nullopt;  // Vault's value for a secret without a lease
  return began + std::chrono::seconds(*seconds);
}

expected<Credentials, std::string> read_json_output(std::string_view text, WallTime began) {
  const auto shallow = [](int depth, Printed::parse_event_t, const Printed&) {
    return depth < kMaxJsonDepth;
  };
  const Printed whole = Printed::parse(text, shallow, false);
  if (!whole.is_object()) return bad_output("its output is malformed JSON");
  const Printed* credentials = &whole;
  const auto password_in = [](const Printed& object) {
    return first_member(object, {"password", "accessToken", "access_token", "token"});
  };
  while (password_in(*credentials) == nullptr && first_member(*credentials, {"data"}) != nullptr)
    credentials = &credentials->at("data");
  const Printed* password = password_in(*credentials);
  const Printed* user = first_member(*credentials, {"user", "username"});
  if (password == nullptr || !password->is_string())
    return bad_output("its JSON output has no \"password\" string");
  if (user != nullptr && !user->is_string()) return bad_output("\"user\" is not a string");
  return expiry_in(whole, began).map([&](const std::optional<WallTime>& expires) {
    return Credentials{user != nullptr ? user->get<std::string>() : "", password->get<std::string>(),
                       expires};
  });
}

// A password may begin with a brace, too. But in a JSON object, a key or the end follows it.
bool begins_like_json(std::string_view text) {
  return text.starts_with('{') && options::trimmed(text.substr(1)).find_first_of("\"}") == 0;
}

}  // namespace

expected<Credentials, std::string> read_password_output(std::string_view bytes, WallTime began) {
  const std::string text = options::normalized(bytes);
  auto read = begins_like_json(options::trimmed(text))
                  ? read_json_output(text, began)
                  : Credentials{.password = text.substr(0, text.find('\n'))};
  if (!read) return read;
  if (read->password.empty()) return bad_output("it printed an empty password");
  // The libraries of databases would cut the text there.
  if ((read->password + read->user).find('\0') != std::string::npos)
    return bad_output("its output contains a NUL byte; expected UTF-8 text");
  return read;
}

}  // namespace redlock::cli
