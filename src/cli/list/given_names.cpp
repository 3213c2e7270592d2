#include "cli/list/given_names.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "cli/display/table.h"
#include "cli/list/list_locks.h"
#include "cli/list/list_text.h"
#include "cli/system/advice.h"
#include "cli/system/name_text.h"
#include "cli/system/text.h"
#include "redlock/admin.h"

namespace redlock::cli {

namespace {

constexpr std::string_view kEllipsis = "…";

std::optional<LockName> as_lock_name(std::optional<std::string> text) {
  auto name = LockName::make(std::move(text).value_or(""));
  return name ? std::optional(std::move(*name)) : std::nullopt;
}

bool has_any_key(const admin::Inspection& lock) {
  return std::ranges::any_of(lock.nodes, [](const admin::NodeKey& key) {
    return key.cause == Cause::none && key.state != admin::KeyState::free;
  });
}

// Whether a table may have shortened a name to this text. It keeps equally many characters at both ends.
bool looks_shortened(std::string_view text) {
  const auto characters = [](std::string_view part) {
    return std::ranges::count_if(part, [](char byte) { return (byte & 0xC0) != 0x80; });
  };
  if (columns_of(text) + 1 < kMinNameWidth) return false;
  for (auto at = text.find(kEllipsis); at != std::string_view::npos; at = text.find(kEllipsis, at + 1)) {
    const auto surplus = characters(text.substr(0, at)) - characters(text.substr(at + kEllipsis.size()));
    if (surplus == 0 || surplus == 1) return true;
  }
  return false;
}

// Replaces `given` by the only lock whose name a table shortens to its label, if there is one.
std::optional<Failure> complete_name(const ClientOptions& client, GivenName& given, const Output& output) {
  const std::string text = given.label;
  const std::size_t plain = std::min(text.find(kEllipsis), text.find_first_of("\\<*?["));
  const auto found = admin::find_locks(client, {.pattern = text.substr(0, plain) + "*"});
  if (!found) return failure(client, found.error());
  if (const auto incomplete = incomplete_search(client, *found)) {
    output.note(
        fmt::format("'{}' is taken literally, although it looks shortened: {}", text, incomplete->message));
    return std::nullopt;
  }
  std::vector<GivenName> fitting;
  const std::size_t width = columns_of(text);  // one more if a wide character had no room
  for (const LockName& name : found->names) {
    const std::string whole = name_in_table(name.str());
    if (shortened(whole, width, false) == text || shortened(whole, width + 1, false) == text)
      fitting.push_back({name, shown_name(name.str())});
  }
  if (fitting.size() > 1)
    return usage(fmt::format(
        "'{}' stands for {} locks, such as '{}' and '{}'; use a whole name, as {} writes it to a pipe", text,
        fitting.size(), fitting[0].label, fitting[1].label, mentioned_redlock({"list"})));
  if (!fitting.empty()) given = std::move(fitting.front());
  return std::nullopt;
}

}  // namespace

std::vector<std::string> read_names(const Input& input) {
  for (const std::string& text : input.line.repeated) {
    const bool has_escapes = !first_unprintable(text) && as_lock_name(unescaped_name(text));
    if (!has_escapes) or_reject(parse_name(text));  // escapes may exceed the limit for a name
  }
  return input.line.repeated;
}

expected<std::vector<GivenName>, Failure> resolve_names(const ClientOptions& client,
                                                        const std::vector<std::string>& texts,
                                                        const Output& output) {
  std::vector<GivenName> given;
  std::vector<std::size_t> doubtful;
  std::vector<LockName> readings;  // two for each doubtful argument: literal, and without escapes
  for (const std::string& text : texts) {
    const auto literal = as_lock_name(text);
    const auto unescaped = as_lock_name(unescaped_name(text));
    if (literal && (unescaped || looks_shortened(text))) {
      doubtful.push_back(given.size());
      readings.insert(readings.end(), {*literal, unescaped.value_or(*literal)});
    }
    given.push_back({literal ? *literal : unescaped.value(), text});
  }
  if (doubtful.empty()) return given;
  const auto seen = admin::inspect(client, readings);
  if (!seen) return unexpected<Failure>(failure(client, seen.error()));
  for (std::size_t i = 0; i < doubtful.size(); ++i) {
    GivenName& one = given[doubtful[i]];
    const LockName& other = readings[2 * i + 1];
    const bool is_free = (*seen)[2 * i].verdict == admin::Verdict::free;
    const bool has_other = other != one.name && has_any_key((*seen)[2 * i + 1]);
    if (has_other && is_free) {
      one.name = other;
    } else if (has_other && has_any_key((*seen)[2 * i])) {
      output.note(fmt::format("'{}' is taken literally; for the other lock that is listed so, write {}",
                              one.label, advised({other_spelling(other.str())})));
    } else if (is_free && looks_shortened(one.label)) {
      if (auto failed = complete_name(client, one, output)) return unexpected<Failure>(std::move(*failed));
    }
  }
  return given;
}

}  // namespace redlock::cli
