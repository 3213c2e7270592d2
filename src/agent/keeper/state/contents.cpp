#include "agent/keeper/state/contents.h"

#include <cstddef>
#include <optional>

#include "lock/core/base/fields.h"

namespace redlock::keeper {
namespace {

// The type's letter follows the mark. Then comes the text, or SIZE:MEMBER SIZE:VALUE without spaces for each
// member.
constexpr std::string_view kMark = "\x01redlock:";

std::optional<std::string> take_part(std::string_view& rest) {
  const std::size_t colon = rest.find(':');
  if (colon == std::string_view::npos) return std::nullopt;
  const auto size = core::parse_number<std::size_t>(rest.substr(0, colon));
  if (!size || *size > rest.size() - colon - 1) return std::nullopt;
  std::string part(rest.substr(colon + 1, *size));
  rest.remove_prefix(colon + 1 + *size);
  return part;
}

}  // namespace

bool Contents::names(const std::string& owner) const {
  return members.empty() ? text == owner : members.contains(owner);
}

std::string Contents::owner() const {
  const std::string* longest = &text;
  for (const auto& [member, value] : members)
    if (member.size() > longest->size()) longest = &member;
  return *longest;
}

std::string stored_text(const Contents& contents) {
  if (contents.type == Contents::Type::string && !contents.text.starts_with(kMark)) return contents.text;
  std::string stored = std::string(kMark) + static_cast<char>(contents.type) + contents.text;
  for (const auto& [member, value] : contents.members)
    for (const std::string* part : {&member, &value})
      ((stored += std::to_string(part->size())) += ':') += *part;
  return stored;
}

bool is_sorted_set(std::string_view stored) {
  return stored.starts_with(stored_text({Contents::Type::sorted_set}));
}

Contents read_contents(std::string_view stored) {
  using Type = Contents::Type;
  const auto as_string = [stored] { return Contents{Type::string, std::string(stored)}; };
  if (!stored.starts_with(kMark) || stored.size() == kMark.size()) return as_string();
  Contents contents{static_cast<Type>(stored[kMark.size()])};
  std::string_view rest = stored.substr(kMark.size() + 1);
  if (contents.type == Type::string || contents.type == Type::signal)
    return {contents.type, std::string(rest)};
  if ((contents.type != Type::hash && contents.type != Type::sorted_set) || rest.empty()) return as_string();
  while (!rest.empty()) {
    auto member = take_part(rest);
    auto value = take_part(rest);
    if (!member || !value) return as_string();
    contents.members.emplace(std::move(*member), std::move(*value));
  }
  return contents;
}

}  // namespace redlock::keeper
