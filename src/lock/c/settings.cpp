#include "lock/c/settings.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "redlock/config.h"
#include "redlock/duration.h"
#include "redlock/name.h"
#include "redlock/node_url.h"

namespace redlock::c {
namespace {

using std::chrono::milliseconds;
using Field = std::variant<std::string*, std::optional<std::string>*, std::vector<std::string>*, bool*,
                           milliseconds*, std::optional<milliseconds>*, std::size_t*, LogLevel*>;

std::vector<std::pair<std::string_view, Field>> fields_of(Settings& settings) {
  ClientOptions& options = settings.client;
  return {{"nodes", &options.nodes},
          {"prefix", &options.prefix},
          {"user", &options.user},
          {"password", &options.password},
          {"password_file", &options.password_file},
          {"credentials", &settings.asks_for_credentials},
          {"tls.ca_file", &options.tls.ca_file},
          {"tls.certificate_file", &options.tls.certificate_file},
          {"tls.key_file", &options.tls.key_file},
          {"tls.server_name", &options.tls.server_name},
          {"tls.verify", &options.tls.verify},
          {"guard.enabled", &options.guard.enabled},
          {"guard.deployment", &options.guard.deployment},
          {"guard.grace", &options.guard.grace},
          {"max_ttl", &options.max_ttl},
          {"default_ttl", &options.default_ttl},
          {"connect_timeout", &options.connect_timeout},
          {"min_node_timeout", &options.min_node_timeout},
          {"waiting_line", &options.waiting_line},
          {"strict_order", &options.strict_order},
          {"max_waiters_per_name", &options.max_waiters_per_name},
          {"max_pending_calls", &options.max_pending_calls},
          {"holder.host", &options.holder.host},
          {"holder.program", &options.holder.program},
          {"log_level", &options.log_level}};
}

// Each of these returns what the text should have been, or null. A text field, which may be a secret, never
// fails.
const char* assign(std::string& field, std::string_view text) {
  field = text;
  return nullptr;
}

// validate() splits lists, so the setting may be repeated or hold all nodes.
const char* assign(std::vector<std::string>& nodes, std::string_view text) {
  nodes.emplace_back(text);
  return nullptr;
}

const char* assign(bool& field, std::string_view text) {
  field = text == "true" || text == "True";  // as .NET and Python print it
  return field || text == "false" || text == "False" ? nullptr : "true or false";
}

const char* assign(milliseconds& field, std::string_view text) {
  const auto parsed = parse_duration(text);
  field = parsed.value_or(field);
  return parsed ? nullptr : "a duration such as 500ms or 10s";
}

const char* assign(std::size_t& field, std::string_view text) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), field);
  return error == std::errc{} && end == text.data() + text.size() ? nullptr : "a whole number";
}

const char* assign(LogLevel& field, std::string_view text) {
  constexpr std::array<std::string_view, 4> kLevels = {"trace", "info", "warning", "error"};
  const auto level = std::ranges::find(kLevels, text) - kLevels.begin();
  field = static_cast<LogLevel>(level);
  return level < std::ssize(kLevels) ? nullptr : "trace, info, warning or error";
}

template <class Value>
const char* assign(std::optional<Value>& field, std::string_view text) {
  return assign(field.emplace(), text);
}

unexpected<Error> bad_setting(std::string detail) {
  return unexpected<Error>(Error{ErrorCode::invalid, std::move(detail), {}, {}});
}

}  // namespace

expected<Settings, Error> read_settings(std::span<const redlock_setting> settings, Settings read) {
  const auto fields = fields_of(read);
  for (std::size_t i = 0; i < settings.size(); ++i) {
    const auto [name, value] = settings[i];
    const std::string place = "setting " + std::to_string(i + 1);
    if (name == nullptr || value == nullptr) return bad_setting(place + " has a null name or value");
    const auto field = std::ranges::find(fields, name, [](const auto& named) { return named.first; });
    if (field == fields.end()) {  // its name is not shown, since name and value may have been swapped
      std::string known;
      for (const auto& named : fields) (known += known.empty() ? "" : ", ") += named.first;
      return bad_setting(place + " has an unknown name; expected one of " + known);
    }
    if (const char* wanted =
            std::visit([text = value](auto* member) { return assign(*member, text); }, field->second))
      return bad_setting(std::string(name) + " is '" + printable(value) + "'; expected " + wanted);
    read.logs = read.logs || std::holds_alternative<LogLevel*>(field->second);
  }
  return read;
}

expected<Settings, Error> read_config(const char* file, std::span<const redlock_setting> settings) {
  auto own = read_settings(settings);
  if (!own) return own;
  // Manager::open() replaces this provider.
  if (own->asks_for_credentials)
    own->client.credentials = [](const CredentialsRequest&) { return Credentials{}; };
  return load_config(file != nullptr ? std::optional<std::string>(file) : std::nullopt, own->client)
      .and_then([&](ClientOptions loaded) {
        if (!own->client.nodes.empty()) loaded.nodes.clear();
        return read_settings(settings, {std::move(loaded)});
      });
}

}  // namespace redlock::c
