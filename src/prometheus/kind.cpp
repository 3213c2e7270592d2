// Decides which locks are of one kind. Each kind is a label value, and Prometheus keeps a time series for
// each of them. So parts of a name that may have any number of values must not be in the kind.
#include <algorithm>
#include <cstddef>

#include "redlock/prometheus.h"

namespace redlock::prometheus {
namespace {

bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

bool is_letter(char c) {
  // Bytes above 0x7f belong to letters in UTF-8.
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || static_cast<unsigned char>(c) > 0x7f;
}

bool in_word(char c) {
  return is_digit(c) || is_letter(c);
}

bool starts_with_uuid(std::string_view text) {
  constexpr std::string_view kForm = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
  const auto fits = [](char form, char c) {
    return form == '-' ? c == '-' : is_digit(c) || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F');
  };
  return text.size() >= kForm.size() && std::equal(kForm.begin(), kForm.end(), text.begin(), fits) &&
         (text.size() == kForm.size() || !in_word(text[kForm.size()]));
}

// Returns the word at the start of `text`. A UUID counts as one word.
std::string_view first_word(std::string_view text) {
  constexpr std::size_t kUuid = 36;
  if (starts_with_uuid(text)) return text.substr(0, kUuid);
  const auto end = std::find_if_not(text.begin(), text.end(), in_word);
  return text.substr(0, static_cast<std::size_t>(end - text.begin()));
}

// Returns the start of the word that all locks of the kind have in common: nothing of a number or an id,
// `worker` of worker17, and all of a usual word.
std::string_view common_part(std::string_view word) {
  if (starts_with_uuid(word)) return {};
  const auto first_digit = std::find_if(word.begin(), word.end(), is_digit);
  const auto letters = static_cast<std::size_t>(first_digit - word.begin());
  const auto digits = std::count_if(word.begin(), word.end(), is_digit);
  if (digits == 0) return word;
  // Up to two letters before the digits probably form a name with them: s3, db2, x86.
  constexpr std::size_t kFewLetters = 2;
  if (static_cast<std::size_t>(digits) == word.size() - letters)
    return letters == 0 || letters > kFewLetters ? word.substr(0, letters) : word;
  // Digits between letters: a hash, a ULID or a time if it is long, and otherwise a word such as mp3s.
  constexpr std::size_t kMinId = 8;
  return word.size() >= kMinId && digits > 1 ? std::string_view() : word;
}

}  // namespace

std::string kind_of(std::string_view name) {
  std::string kind;
  std::size_t common_end = 0;  // where the last part ends that all locks of the kind have in common
  bool has_id = false;
  bool ends_with_id = false;
  while (!name.empty()) {
    if (!in_word(name.front())) {
      kind += name.front();
      name.remove_prefix(1);
      continue;
    }
    const std::string_view word = first_word(name);
    const std::string_view common = common_part(word);
    kind += common;
    if (!common.empty()) common_end = kind.size();
    ends_with_id = common.size() < word.size();
    if (ends_with_id) kind += '*';
    has_id = has_id || ends_with_id;
    name.remove_prefix(word.size());
  }
  if (!has_id) return kind.substr(0, kind.rfind(':'));
  return ends_with_id ? kind.substr(0, common_end) : kind;
}

}  // namespace redlock::prometheus
