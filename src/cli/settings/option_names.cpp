#include "cli/settings/option_names.h"

#include <fmt/format.h>

#include <array>
#include <string_view>

namespace redlock::cli {

namespace {

// The texts that follow an option's name in the library's messages. A name such as `prefix` may also be an
// ordinary word. So it is replaced only if one of these texts follows it.
constexpr std::array<std::string_view, 3> kBehind{" is", ": ", " begins with"};

void replace(std::string& text, const std::string& theirs, const std::string& ours) {
  for (auto at = text.find(theirs); at != std::string::npos; at = text.find(theirs, at + 1)) {
    if (at > 0 && text[at - 1] != ' ') continue;  // a part of another word, such as a path
    text.replace(at, theirs.size(), ours);
    at += ours.size() - 1;
  }
}

}  // namespace

std::string in_our_words(std::string text, const Settings* settings) {
  const auto place = [&](const Option& option) {
    const auto given = settings != nullptr ? settings->find(option) : std::nullopt;
    return given ? given->where : fmt::format("--{}", option.name);
  };
  for (const Option& option : kOptions) {
    constexpr std::string_view kClient = "ClientOptions::";
    if (!option.in_file || !option.field.starts_with(kClient)) continue;
    const std::string field(option.field.substr(kClient.size()));
    if (const auto off = field.find(" = false"); off != std::string::npos) {
      for (const char* behind : {" is false", " is off"})
        replace(text, field.substr(0, off) + behind, place(option) + " is set");
    } else if (field.find('.') != std::string::npos) {
      replace(text, field, place(option));
    } else if (field != option.name || settings != nullptr) {
      // Some messages are translated twice: first with `settings`, and again without them when they are
      // printed. The second time, skip names that the library and the program share, such as `prefix`.
      // Otherwise the place "redlock.conf:3: prefix" would become "redlock.conf:3: --prefix".
      for (const std::string_view behind : kBehind)
        replace(text, fmt::format("{}{}", field, behind), fmt::format("{}{}", place(option), behind));
    }
  }
  return text;
}

}  // namespace redlock::cli
