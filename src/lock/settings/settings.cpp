#include "lock/settings/settings.h"

#include <uv.h>

#include "lock/config/text/url_parts.h"
#include "lock/settings/node_list.h"
#include "lock/settings/usage_error.h"
#include "redlock/duration.h"
#include "redlock/name.h"

namespace redlock::settings {

namespace {

// Turns TRUE and Never into true and never, for flags and choices. Other values stay as they are.
std::string in_lower_case(const Option& option, std::string_view text) {
  return option.kind == Kind::flag || option.kind == Kind::choice ? options::lower(text) : std::string(text);
}

}  // namespace

std::optional<std::string> environment(const char* name) {
  std::string value(1, '\0');
  std::size_t size = value.size();
  if (uv_os_getenv(name, value.data(), &size) != UV_ENOBUFS) return std::nullopt;
  value.resize(size);
  return uv_os_getenv(name, value.data(), &size) == 0 ? std::optional(value.substr(0, size)) : std::nullopt;
}

std::optional<std::string> value_error(const Option& option, std::string_view where, std::string_view text) {
  const std::string lowered = in_lower_case(option, text);
  switch (option.kind) {
    case Kind::text:
    case Kind::path:
    case Kind::number:
      return std::nullopt;
    case Kind::nodes:
      if (const auto nodes = parse_nodes(where, text); !nodes) return nodes.error();
      return std::nullopt;
    case Kind::duration:
      if (const auto duration = parse_duration(text); !duration) return concat(where, ": ", duration.error());
      return std::nullopt;
    case Kind::flag:
      if (lowered == "true" || lowered == "false") return std::nullopt;
      return concat(where, ": invalid value '", printable(text), "'; expected true or false");
    case Kind::choice:
      if (options::has_term(option.choices, lowered)) return std::nullopt;
      return concat(where, ": invalid value '", printable(text), "'; expected one of ",
                    comma_list(options::split_at(option.choices, ' ')));
  }
  return std::nullopt;
}

std::optional<Given> Sources::find(SettingName option) const {
  if (const auto said = said_.value(*option).text)
    return Given{in_lower_case(*option, *said), concat("--", option->name), Source::command_line};
  if (option->variable != nullptr)
    if (const auto value = environment(option->variable))
      return Given{in_lower_case(*option, *value), option->variable, Source::environment};
  if (!file_) return std::nullopt;
  const auto entry = file_->entries.find(option->name);
  if (entry == file_->entries.end()) return std::nullopt;
  const auto& [text, line] = entry->second;
  return Given{option->kind == Kind::path ? path_next_to(file_->path, text) : in_lower_case(*option, text),
               concat(file_->path, ":", std::to_string(line), ": ", option->name), Source::file};
}

std::optional<std::chrono::milliseconds> Sources::duration(SettingName option) const {
  const auto given = find(option);
  if (!given) return std::nullopt;
  return or_reject(parse_duration(given->text), given->where + ": ");
}

}  // namespace redlock::settings
