#include "agent/server/base/digest.h"

#include <array>

#include "redlock/short_text.h"

namespace redlock::agent {
namespace {

constexpr const char* kMark = "redlock:sha256:";

}  // namespace

std::string digest(const std::string& text, const EVP_MD* method) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> bytes{};
  unsigned size = 0;
  EVP_Digest(text.data(), text.size(), bytes.data(), &size, method, nullptr);
  constexpr const char* kDigits = "0123456789abcdef";
  std::string hex;
  for (unsigned i = 0; i < size; ++i) {
    hex += kDigits[bytes[i] >> 4U];
    hex += kDigits[bytes[i] & 15U];
  }
  return hex;
}

std::string noted_value(const std::string& value) {
  return value.size() <= ShortText::kLongest ? value : kMark + digest(value, EVP_sha256());
}

std::string value_among(const std::vector<std::string>& words, const std::string& noted) {
  if (!noted.starts_with(kMark)) return noted;
  for (const std::string& word : words)
    if (noted_value(word) == noted) return word;
  return noted;
}

}  // namespace redlock::agent
