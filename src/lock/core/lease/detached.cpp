// Converts a detached lease to text and back.
#include "redlock/detached.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "lock/core/base/fields.h"
#include "lock/core/base/hex.h"
#include "lock/core/vote/fencing.h"
#include "redlock/duration.h"
#include "redlock/name.h"

namespace redlock {
namespace {

constexpr std::string_view kMark = "redlock1";
constexpr std::string_view kFencedMark = "redlock2";

bool stands_as_it_is(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
         std::string_view("._-:/").find(c) != std::string_view::npos;
}

std::string escaped(std::string_view bytes) {
  return core::percent_encoded(bytes, stands_as_it_is, core::Letters::upper);
}

std::optional<std::uint64_t> fencing_of(std::string_view field) {
  const core::Fencing value = core::parse_number<core::Fencing>(field).value_or(core::kNoFencing);
  if (!core::usable(value) || std::to_string(value) != field) return std::nullopt;
  return static_cast<std::uint64_t>(value);
}

}  // namespace

std::string Detached::to_string() const {
  std::string text(fencing_token ? kFencedMark : kMark);
  text += " " + token.to_string() + " " + format_duration(validity) + " ";
  if (fencing_token) text += std::to_string(*fencing_token) + " ";
  return text + escaped(name);
}

expected<Detached, std::string> Detached::parse(std::string_view text) {
  const auto invalid = [](std::string why) { return unexpected<std::string>(std::move(why)); };
  const auto mark = core::take_field(text);
  if (mark != kMark && mark != kFencedMark)
    return invalid("a detached lease must start with " + std::string(kMark) + " or " +
                   std::string(kFencedMark));
  const auto token = Token::parse(core::take_field(text));
  if (!token) return invalid("the second field must be a token of 32 hexadecimal digits");
  const auto validity = parse_duration(core::take_field(text));
  // Leave out parse_duration()'s own message, because it quotes the text. If the user mixed up the order of
  // the fields, that text may be the token, which is secret.
  if (!validity) return invalid("the third field must be a duration such as 9s or 1500ms");
  std::optional<std::uint64_t> fencing;
  if (mark == kFencedMark && !(fencing = fencing_of(core::take_field(text))))
    return invalid("the fourth field must be a fencing token (a number without leading zeros)");
  // Accept only what escaped() writes, so that each lease has exactly one text form.
  auto name = core::percent_decoded(text);
  if (!name || escaped(*name) != text) return invalid("the lock name is not escaped correctly");
  if (const auto checked = LockName::make(*name); !checked) return invalid(checked.error().detail);
  return Detached{std::move(*name), *token, *validity, fencing};
}

}  // namespace redlock
