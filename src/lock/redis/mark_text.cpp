#include "lock/redis/mark_text.h"

#include "lock/core/base/fields.h"
#include "lock/redis/info.h"
#include "redlock/token.h"

namespace redlock::redis {

// A server's id has the format of a token.
std::string format_server_id(const core::ServerId& id) {
  return Token{id.high, id.low}.to_string();
}

std::string format_settings(const core::DeploymentSettings& settings) {
  return std::to_string(settings.nodes) + ' ' + std::to_string(settings.max_ttl.count()) + ' ' +
         std::string(settings.deployment.view());
}

core::ServerId parse_server_id(std::string_view text) {
  if (text.size() < 32) return {};
  const auto half = [&](std::size_t at) {
    return parse_number<std::uint64_t, 16>(text.substr(at, 16)).value_or(0);
  };
  return {half(0), half(16)};
}

std::string format_mark(const core::Mark& mark) {
  std::string text(kWireVersion);
  const auto add = [&](std::string_view part) { (text += ' ') += part; };
  add(format_server_id(mark.server));
  add(format_server_id(mark.history));
  add(format_settings(mark.settings));
  add(std::to_string(mark.lost));
  return text;
}

std::optional<core::Mark> parse_mark(std::string_view text) {
  const std::string_view whole = text;
  if (take_field(text) != kWireVersion) return std::nullopt;
  core::Mark mark;
  mark.server = parse_server_id(take_field(text));
  mark.history = parse_server_id(take_field(text));
  const auto nodes = parse_number<std::uint8_t>(take_field(text));
  const auto max_ttl = parse_number<std::int64_t>(take_field(text));
  const auto deployment = take_field(text);
  const auto evicted = parse_number<std::int64_t>(take_field(text));
  const bool fits = mark.server.known() && mark.history.known() && nodes && *nodes >= 1 && max_ttl &&
                    *max_ttl >= 1 && *max_ttl <= kMaxDuration.count() && core::Deployment::fits(deployment) &&
                    evicted && *evicted >= 0;
  if (!fits) return std::nullopt;
  mark.settings = {*nodes, core::Millis{*max_ttl}, core::Deployment(deployment)};
  mark.lost = *evicted;
  if (format_mark(mark) != whole) return std::nullopt;  // no client writes a mark in this form
  return mark;
}

}  // namespace redlock::redis
