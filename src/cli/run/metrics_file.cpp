// Replaces the metrics file as a whole. Runs on one host often end at the same time, for instance when cron
// starts a job that still runs. So each run reads the former metrics just before it writes, under a lock of
// the directory.
#include "cli/run/metrics_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <thread>
#include <tuple>

#include "cli/system/descriptor.h"
#include "lock/config/text_file.h"
#include "redlock/name.h"

namespace redlock::cli {

namespace {

std::string directory_of(const std::string& path) {
  const auto directory = std::filesystem::path(path).parent_path();
  return directory.empty() ? "." : directory.string();
}

// Returns a new name in the same directory, which node_exporter ignores: it reads only *.prom.
std::string temporary_name(const std::string& path) {
  auto number = static_cast<unsigned>(getpid());  // remains if the kernel has no random bits
  std::ignore = getentropy(&number, sizeof number);
  return fmt::format("{}.{:08x}.tmp", path, number);
}

// Creates a file with this text. Returns errno, and leaves no file if that is not 0.
int create_file(const std::string& path, std::string_view text) {
  std::FILE* file = std::fopen(path.c_str(), "wxe");  // x: fail if it exists; e: the command inherits nothing
  if (file == nullptr) return errno;
  int error = std::fwrite(text.data(), 1, text.size(), file) == text.size() ? 0 : errno;
  if (std::fclose(file) != 0 && error == 0) error = errno;
  if (error != 0) std::remove(path.c_str());
  return error;
}

// Returns errno.
int replace_file(const std::string& path, std::string_view text) {
  const std::string temporary = temporary_name(path);
  if (const int error = create_file(temporary, text); error != 0) return error;
  if (std::rename(temporary.c_str(), path.c_str()) == 0) return 0;
  const int error = errno;
  std::remove(temporary.c_str());
  return error;
}

// Locks the directory until the result is closed. Gives up after about 1 s: another program may keep the
// directory locked, and then a lost count is better than a job that hangs.
Descriptor lock_directory(const std::string& path) {
  Descriptor directory(::open(directory_of(path).c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  constexpr int kTries = 100;
  for (int i = 0; i < kTries && directory.valid() && ::flock(directory.number(), LOCK_EX | LOCK_NB) != 0;
       ++i) {
    if (errno != EWOULDBLOCK) break;  // some file systems have no locks
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return directory;
}

}  // namespace

std::optional<std::string> metrics_file_error(const std::string& path) {
  const std::string shown = printable(path);
  if (!path.ends_with(".prom"))
    return fmt::format("--metrics-file: '{}' must end in .prom, because node_exporter ignores other files",
                       shown);
  std::error_code ignored;
  if (std::filesystem::exists(path, ignored) && !std::filesystem::is_regular_file(path, ignored))
    return fmt::format("--metrics-file: '{}' is not a regular file", shown);
  const std::string probe = temporary_name(path);
  if (const int error = create_file(probe, ""); error != 0)
    return fmt::format("--metrics-file: cannot create a file in '{}': {}", printable(directory_of(path)),
                       std::strerror(error));
  std::remove(probe.c_str());
  return std::nullopt;
}

void update_metrics_file(const std::string& path, const std::string& lock, const RunRecord& run,
                         const Output& output) {
  const Descriptor directory = lock_directory(path);
  constexpr std::size_t kMaxBytes = 4U << 20U;  // five times RunMetrics::kMaxLocks of the longest names
  std::error_code ignored;                      // The command may have put a pipe there, which would block.
  const auto former =
      std::filesystem::is_regular_file(path, ignored) ? options::read_file(path, kMaxBytes) : std::string();
  auto metrics = former ? RunMetrics::parse(*former) : std::nullopt;
  if (!metrics)
    output.note(fmt::format("--metrics-file: replacing '{}', so the counters restart at 0: {}",
                            printable(path),
                            former ? "it is corrupt or contains other metrics" : former.error()));
  if (!metrics) metrics.emplace();
  metrics->add(lock, run);
  if (const int error = replace_file(path, metrics->text()); error != 0)
    output.note(
        fmt::format("--metrics-file: '{}' could not be written: {}", printable(path), std::strerror(error)));
}

}  // namespace redlock::cli
