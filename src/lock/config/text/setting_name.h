// What messages call a setting. The library names the field, such as `tls.ca_file`; the CLI names its own
// option, such as `--tls-ca`. The name is chosen when a message is built, so finished messages are never
// edited.
#pragma once

#include <functional>
#include <string>
#include <string_view>

namespace redlock::options {

using SettingNames = std::function<std::string(std::string_view field)>;

// Like a locale, this applies to the whole process. Only main() sets it, before any thread starts.
inline std::string (*program_setting_name)(std::string_view field) = nullptr;

inline std::string setting_name(std::string_view field) {
  return program_setting_name != nullptr ? program_setting_name(field) : std::string(field);
}

// Says that certificates are not verified. The CLI's option is the negation of the field.
inline std::string no_verify_text(const SettingNames& name, const char* state = " is false") {
  return name("tls.verify") + (name("tls.verify") != "tls.verify" ? " is set" : state);
}

}  // namespace redlock::options
