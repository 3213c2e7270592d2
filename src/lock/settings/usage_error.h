// Reports a mistake in the command line or the settings. Only the first one is shown, so checking ends there:
// load_config() catches the exception, and so does the CLI while it prepares a command.
#pragma once

#include <stdexcept>
#include <string>
#include <utility>

#include "redlock/result.h"

namespace redlock::settings {

struct UsageError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

template <class... Texts>
std::string concat(const Texts&... texts) {
  std::string all;
  return (all += ... += texts);
}

template <class Texts>
std::string comma_list(const Texts& texts) {
  std::string all;
  for (const auto& text : texts) (all += all.empty() ? "" : ", ") += text;
  return all;
}

// `message` is one line that says what is wrong and what to write instead.
[[noreturn]] inline void reject(const std::string& message) {
  throw UsageError(message);
}

// Returns the value, or rejects it with `prefix` and its error.
template <class T>
T or_reject(expected<T, std::string> value, const std::string& prefix = {}) {
  if (!value) reject(prefix + value.error());
  return std::move(*value);
}

}  // namespace redlock::settings
