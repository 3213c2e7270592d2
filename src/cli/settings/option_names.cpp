#include "cli/settings/option_names.h"

#include <algorithm>

namespace redlock::cli {
namespace {

const Option* find_by_field(std::string_view field) {
  const std::string qualified = "ClientOptions::" + std::string(field);
  for (const Option& option : kOptions)
    if (option.field.substr(0, option.field.find(' ')) == qualified) return &option;
  return nullptr;
}

}  // namespace

std::string option_for(std::string_view field) {
  const Option* option = find_by_field(field);
  std::string name(option != nullptr ? option->name : field);
  std::ranges::replace(name, '_', '-');
  return "--" + name;
}

std::string origin_of(const Settings& settings, std::string_view field) {
  const Option* option = find_by_field(field);
  const auto given = option != nullptr ? settings.find(*option) : std::nullopt;
  return given ? given->where : option_for(field);
}

}  // namespace redlock::cli
