#include "options/text_file.h"

#include <iconv.h>

#include <algorithm>

namespace redlock::options {

std::string_view trimmed(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(kBlanks), text.size()));
  return text.substr(0, text.find_last_not_of(kBlanks) + 1);
}

std::optional<std::string> to_utf8(std::string_view bytes, const char* encoding) {
  iconv_t converter = ::iconv_open("UTF-8", encoding);
  if (converter == reinterpret_cast<iconv_t>(-1)) return std::nullopt;
  std::string text(bytes.size() * 2, '\0');
  // iconv() does not change its input, although the pointer is not const.
  auto* from = const_cast<char*>(bytes.data());
  char* to = text.data();
  std::size_t left = bytes.size();
  std::size_t room = text.size();
  const bool whole =
      ::iconv(converter, &from, &left, &to, &room) != static_cast<std::size_t>(-1) && left == 0;
  ::iconv_close(converter);
  text.resize(text.size() - room);
  return whole ? std::optional(std::move(text)) : std::nullopt;
}

std::optional<std::string> without_mark(std::string_view bytes) {
  if (bytes.starts_with("\xff\xfe")) return to_utf8(bytes.substr(2), "UTF-16LE");
  if (bytes.starts_with("\xfe\xff")) return to_utf8(bytes.substr(2), "UTF-16BE");
  return std::string(bytes.substr(bytes.starts_with("\xef\xbb\xbf") ? 3 : 0));
}

expected<std::string, std::string> decoded(std::string_view bytes) {
  const auto whole = without_mark(bytes);
  if (!whole) return unexpected<std::string>("the file contains invalid UTF-16; save it as UTF-8");
  const std::string& text = *whole;
  std::string lines;
  lines.reserve(text.size());
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool before_newline = text[i] == '\r' && i + 1 < text.size() && text[i + 1] == '\n';
    if (!before_newline) lines += text[i] == '\r' ? '\n' : text[i];
  }
  return lines;
}

}  // namespace redlock::options
