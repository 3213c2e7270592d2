#include "agent/server/base/digest.h"

#include <array>

#include "lock/core/base/hex.h"
#include "redlock/short_text.h"

namespace redlock::agent {
namespace {

constexpr const char* kMark = "redlock:sha256:";

}  // namespace

std::string digest(const std::string& text, const EVP_MD* method) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> bytes{};
  unsigned size = 0;
  EVP_Digest(text.data(), text.size(), bytes.data(), &size, method, nullptr);
  return core::hex({reinterpret_cast<const char*>(bytes.data()), size});
}

std::string noted_value(const std::string& value) {
  return value.size() <= ShortText::kLongest ? value : kMark + digest(value, EVP_sha256());
}

std::string value_among(const std::vector<std::string>& args, const std::string& noted) {
  if (!noted.starts_with(kMark)) return noted;
  for (const std::string& argument : args)
    if (noted_value(argument) == noted) return argument;
  return noted;
}

}  // namespace redlock::agent
