#include "lock/config/text_file.h"

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "lock/config/text/visible_text.h"
#include "lock/os/files.h"

namespace redlock::options {

expected<std::string, std::string> read_file(const std::string& path, std::size_t max_bytes) {
  std::string bytes(max_bytes + 1, '\0');
  std::FILE* const file = os::open_to_read(path);
  if (file == nullptr) return unexpected<std::string>(std::strerror(errno));
  bytes.resize(std::fread(bytes.data(), 1, bytes.size(), file));
  const int error = std::ferror(file) != 0 ? errno : 0;
  std::fclose(file);
  if (error == EISDIR) return unexpected<std::string>("it is a directory, not a file");
  if (error != 0) return unexpected<std::string>(std::strerror(error));
  if (bytes.size() <= max_bytes) return bytes;
  return unexpected<std::string>("the file is larger than " + std::to_string(max_bytes / 1024) +
                                 " KiB; check the path");
}

std::string_view trimmed(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(kWhitespace), text.size()));
  return text.substr(0, text.find_last_not_of(kWhitespace) + 1);
}

bool is_utf8(std::string_view bytes) {
  while (!bytes.empty()) {
    const std::size_t length = first_character(bytes).length;
    if (length == 0) return false;
    bytes.remove_prefix(length);
  }
  return true;
}

std::string_view without_bom(std::string_view bytes) {
  return bytes.substr(bytes.starts_with("\xef\xbb\xbf") ? 3 : 0);
}

std::string normalized(std::string_view bytes) {
  const std::string_view text = without_bom(bytes);
  std::string lines;
  lines.reserve(text.size());
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool before_newline = text[i] == '\r' && i + 1 < text.size() && text[i + 1] == '\n';
    if (!before_newline) lines += text[i] == '\r' ? '\n' : text[i];
  }
  return lines;
}

}  // namespace redlock::options
