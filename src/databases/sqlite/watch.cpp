#include "databases/sqlite/watch.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <optional>

namespace redlock::sqlite {
namespace {

// File systems round times to the kernel's tick, which is at most 10 ms. So two changes may have the same
// time.
constexpr std::chrono::nanoseconds kTick = std::chrono::milliseconds(20);
// How soon a change is noticed that touches neither the directory nor the file, as when a parent directory is
// replaced.
constexpr std::chrono::seconds kLookUpEvery{1};

void open_path(int& descriptor, const std::string& path) {
  if (descriptor >= 0) close(descriptor);
  descriptor = path.empty() ? -1 : open(path.c_str(), O_PATH | O_CLOEXEC);
}

bool same(const std::optional<FileLook>& found, const FileId& id) {
  return found && found->id == id;
}

}  // namespace

void Watch::begin(const std::string& path, const std::string& link) {
  link_ = link == path ? "" : link;
  path_ = path;
  open_path(directory_, path.substr(0, path.rfind('/') + 1));
  open_path(file_, path);
  wal_ = look_at(path_ + "-wal").value_or(FileLook{}).id;
  shm_ = look_at(path_ + "-shm").value_or(FileLook{}).id;
  file_seen_ = look_at(file_).value_or(FileLook{});
  sure_ = false;
}

void Watch::end() {
  open_path(directory_, {});
  open_path(file_, {});
}

Watch::Change Watch::look() {
  if (!link_.empty() && !same(look_at(link_), file_seen_.id)) return Change::replaced;
  const auto directory = look_at(directory_), file = look_at(file_);
  const bool unchanged = directory && file && directory->changed == directory_seen_.changed &&
                         file->changed == file_seen_.changed;
  const auto now = std::chrono::steady_clock::now();
  if (unchanged && sure_ && now - looked_up_ < kLookUpEvery) return Change::none;
  looked_up_ = now;
  if (!directory || !file) return Change::replaced;
  const auto latest = std::max(directory->changed, file->changed);
  sure_ = std::chrono::system_clock::now().time_since_epoch() - std::chrono::nanoseconds(latest) > kTick;
  directory_seen_ = *directory;
  const bool written = file->changed != file_seen_.changed;
  file_seen_ = *file;
  const auto change = look_up();
  return change == Change::none && written ? Change::written : change;
}

Watch::Change Watch::look_up() {
  if (!same(look_at(path_), file_seen_.id)) return Change::replaced;
  const bool complete = same(look_at(path_ + "-wal"), wal_) && same(look_at(path_ + "-shm"), shm_);
  return complete ? Change::none : Change::parted;
}

}  // namespace redlock::sqlite
