// The file is read without a C++ stream, since the stream's buffer would keep a copy of
// the password.
#include "lock/config/password_file.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <memory>
#include <system_error>

#include "lock/config/text_file.h"
#include "lock/os/files.h"
#include "redlock/name.h"

namespace redlock::options {
namespace {

// Bytes; real passwords are far shorter, so a longer line is a mistake.
constexpr std::size_t kMaxPassword = 4095;

std::string cannot_read(const std::string& path, const std::string& why) {
  return "cannot read '" + printable(path) + "': " + why;
}

using File = std::unique_ptr<std::FILE, int (*)(std::FILE*)>;

File open_file(const std::string& path) {
  return {os::open_to_read(path), [](std::FILE* file) { return std::fclose(file); }};
}

// Returns the first line of `bytes`, which are the first kMaxPassword + 1 bytes of the file. Fails if the
// line may be longer than `bytes`. A server would refuse a truncated password, and nobody could see why.
expected<std::string, std::string> first_line(std::string_view bytes) {
  const auto failure = [](const char* why) { return unexpected<std::string>(why); };
  std::string_view line = bytes.substr(0, bytes.find('\n'));
  if (line.find('\0') != std::string_view::npos)
    return failure("its first line contains a NUL byte, as in UTF-16; save the file as UTF-8");
  if (line.size() > kMaxPassword) return failure("its first line is longer than 4095 bytes");
  line = without_bom(line.substr(0, line.size() - (line.ends_with('\r') ? 1 : 0)));
  if (line.empty()) return failure("its first line, the password, is empty");
  return std::string(line);
}

}  // namespace

std::optional<std::string> file_error(const std::string& path) {
  std::error_code error;
  const auto status = std::filesystem::status(os::native_path(path), error);
  if (error) return cannot_read(path, error.message());
  if (!std::filesystem::is_regular_file(status)) return cannot_read(path, "it is not a regular file");
  // OpenSSL and the database clients read files to the end. A bundle of all public CAs has about 200 KiB.
  if (std::filesystem::file_size(os::native_path(path), error) > (16U << 20U) && !error)
    return cannot_read(path, "the file is larger than 16 MiB; check the path");
  if (!open_file(path)) return cannot_read(path, std::strerror(errno));
  return std::nullopt;
}

expected<std::string, std::string> read_password_file(const std::string& path) {
  if (auto error = file_error(path)) return unexpected<std::string>(std::move(*error));
  return read_password_once(path);
}

expected<std::string, std::string> read_password_once(const std::string& path) {
  const File file = open_file(path);
  if (!file) return unexpected<std::string>(cannot_read(path, std::strerror(errno)));
  char buffer[kMaxPassword + 1];
  std::setvbuf(file.get(), nullptr, _IONBF, 0);
  const std::size_t size = std::fread(buffer, 1, sizeof buffer, file.get());
  const int error = std::ferror(file.get()) != 0 ? errno : 0;
  auto line = first_line({buffer, size});
  std::fill_n(static_cast<volatile char*>(buffer), sizeof buffer,
              0);  // a plain write would be optimized away
  if (error != 0) return unexpected<std::string>(cannot_read(path, std::strerror(error)));
  if (!line) return unexpected<std::string>(cannot_read(path, line.error()));
  return line;
}

std::optional<std::string> password_file_warning(const std::string& path) {
  const auto password = read_password_file(path);
  if (!password || kWhitespace.find(password->back()) == std::string_view::npos) return std::nullopt;
  return "the password in '" + printable(path) + "' ends with whitespace, which counts as part of it";
}

std::string doubt_about_password(std::string_view password) {
  if (password.empty()) return {};
  if (kWhitespace.find(password.front()) != std::string_view::npos ||
      kWhitespace.find(password.back()) != std::string_view::npos)
    return "; note that the password includes leading or trailing whitespace";
  if (!is_utf8(password)) return "; the password is not valid UTF-8, so check the password file's encoding";
  const bool quoted = password.size() > 1 && password.front() == password.back() &&
                      (password.front() == '"' || password.front() == '\'');
  return quoted ? "; note that the quotes around the password are treated as part of it" : "";
}

}  // namespace redlock::options
