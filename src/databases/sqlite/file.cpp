#include "databases/sqlite/file.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <system_error>
#include <thread>

#ifndef STATX_BTIME  // musl before 1.2.5
#include <linux/stat.h>
#include <sys/syscall.h>

static int statx(int directory, const char* path, int flags, unsigned mask, struct statx* found) {
  return static_cast<int>(syscall(SYS_statx, directory, path, flags, mask, found));
}
#endif

namespace redlock::sqlite {
namespace {

std::string reason(int error) {
  return std::generic_category().message(error);
}

std::string directory_of(const std::string& path) {
  const auto slash = path.rfind('/');
  if (slash == std::string::npos) return ".";
  return slash == 0 ? "/" : path.substr(0, slash);
}

// The name of the file system on this device, such as "fuse.sshfs". Empty if it is unknown.
std::string file_system(dev_t device) {
  const auto wanted = std::to_string(major(device)) + ":" + std::to_string(minor(device));
  std::ifstream mounts("/proc/self/mountinfo");  // proc(5): id, parent, device, ..., "-", name, ...
  for (std::string line; std::getline(mounts, line);) {
    std::istringstream fields(line);
    std::string field;
    fields >> field >> field >> field;
    if (field != wanted) continue;
    while (fields >> field && field != "-") {
    }
    fields >> field;
    return field;
  }
  return {};
}

std::optional<Failure> check_directory(const std::string& directory) {
  struct stat found {};
  if (stat(directory.c_str(), &found) != 0) {
    if (errno == ENOENT)
      return Failure{Cause::other, "the directory " + directory + " does not exist; create it"};
    return Failure{errno == EACCES ? Cause::permission : Cause::other,
                   "the directory " + directory + " is not accessible: " + reason(errno)};
  }
  if (!S_ISDIR(found.st_mode)) return Failure{Cause::other, directory + " is not a directory"};
  struct statfs system {};
  if (statfs(directory.c_str(), &system) != 0) return {};
  const auto type = static_cast<std::uint32_t>(system.f_type);
  const auto name = type == FUSE_SUPER_MAGIC ? file_system(found.st_dev) : std::string();
  if (is_local(type, name)) return {};
  return Failure{Cause::other, directory + " is on a network file system" +
                                   (name.empty() ? "" : " (" + name + ")") +
                                   ", where SQLite's locks do not work; use a directory on a local disk"};
}

// statx() reports a mount point from Linux 5.8 on. On older kernels, this searches the list of mounts.
bool is_mount_point(const std::string& path) {
  constexpr std::uint64_t kMountRoot = 0x2000;  // STATX_ATTR_MOUNT_ROOT
  struct statx found {};
  if (statx(AT_FDCWD, path.c_str(), 0, 0, &found) == 0 && (found.stx_attributes_mask & kMountRoot) != 0)
    return (found.stx_attributes & kMountRoot) != 0;
  std::string wanted;
  for (const char c : path)
    wanted += c == ' '    ? "\\040"
              : c == '\t' ? "\\011"
              : c == '\n' ? "\\012"
              : c == '\\' ? "\\134"
                          : std::string(1, c);
  std::ifstream mounts("/proc/self/mountinfo");  // the mount point is the fifth field
  for (std::string line, field; std::getline(mounts, line);)
    if (std::istringstream fields(line);
        fields >> field >> field >> field >> field >> field && field == wanted)
      return true;
  return false;
}

// Gives the new file the permissions and the group of its directory.
void share(int file, const struct stat& directory) {
  mode_t mode = (directory.st_mode & 0666) | 0600;
  // Everybody may create files in a sticky directory, such as /tmp, but not change those of others.
  if ((directory.st_mode & S_ISVTX) != 0) mode &= ~022U;
  // Only root may give a file to another user. The service that owns the directory needs the file.
  const uid_t owner = geteuid() == 0 ? directory.st_uid : static_cast<uid_t>(-1);
  struct stat made {};
  const bool in_group = fstat(file, &made) == 0 && made.st_gid == directory.st_gid;
  if (fchown(file, owner, directory.st_gid) != 0 && !in_group) mode &= ~070U;
  static_cast<void>(fchmod(file, mode));
}

std::optional<FileLook> look_at(int directory, const char* path, int flags) {
  constexpr std::int64_t kSecond = 1'000'000'000;
  struct statx found {};
  if (statx(directory, path, flags, STATX_INO | STATX_CTIME | STATX_BTIME, &found) != 0) return {};
  FileLook look;
  look.id = {makedev(found.stx_dev_major, found.stx_dev_minor), found.stx_ino, 0};
  if ((found.stx_mask & STATX_BTIME) != 0)
    look.id.born = found.stx_btime.tv_sec * kSecond + found.stx_btime.tv_nsec;
  look.changed = found.stx_ctime.tv_sec * kSecond + found.stx_ctime.tv_nsec;
  return look;
}

}  // namespace

std::optional<FileLook> look_at(const std::string& path) {
  return look_at(AT_FDCWD, path.c_str(), 0);
}
std::optional<FileLook> look_at(int descriptor) {
  return look_at(descriptor, "", AT_EMPTY_PATH);
}

std::string resolved(const std::string& path) {
  constexpr int kMaxLinks = 40;  // as in the kernel
  std::filesystem::path file = path;
  std::error_code error;
  for (int links = 0; links < kMaxLinks && std::filesystem::is_symlink(file, error); ++links)
    file = file.parent_path() / std::filesystem::read_symlink(file, error);
  const auto directory = std::filesystem::canonical(file.parent_path(), error);
  return (error ? file : directory / file.filename()).string();
}

std::optional<Failure> check_file(const std::string& path) {
  if (auto failure = check_directory(directory_of(path))) return failure;
  struct stat file {};
  if (stat(path.c_str(), &file) != 0)
    return errno == ENOENT
               ? std::nullopt
               : std::optional(Failure{Cause::permission, "cannot access the file: " + reason(errno)});
  if (!S_ISREG(file.st_mode)) return Failure{Cause::other, "it is not a regular file"};
  // SQLite keeps the WAL next to the path that it opened. With a file that is mounted alone or has hard
  // links, processes would use different WALs, and miss each other's locks.
  if (is_mount_point(path))
    return Failure{
        Cause::other,
        "the file is mounted without its directory, so other clients cannot see the locks stored in "
        "the accompanying -wal and -shm files; mount the directory instead"};
  // make_file() in another process gives a new file two names for a moment, so wait for that to end.
  for (int tries = 0; tries < 20 && file.st_nlink > 1 && file.st_size == 0; ++tries) {
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
    if (stat(path.c_str(), &file) != 0) break;
  }
  if (file.st_nlink <= 1) return {};
  return Failure{Cause::other,
                 "the file has several hard links, so clients that use different paths would not see each "
                 "other's locks; replace the extra links with symbolic links (to share the file with a "
                 "container, mount the directory)"};
}

std::optional<Failure> make_file(const std::string& path) {
  struct stat found {};
  if (access(path.c_str(), F_OK) == 0 || stat(directory_of(path).c_str(), &found) != 0) return {};

  // The file gets its name when it is complete and closed. SQLite may then open it at once in another thread.
  std::string unnamed = path + ".XXXXXX";
  const int made = mkostemp(unnamed.data(), O_CLOEXEC);
  if (made < 0) {
    const auto cause = errno == EACCES || errno == EPERM ? Cause::permission : Cause::misconfigured;
    return Failure{cause, "cannot create the file: " + reason(errno)};
  }
  share(made, found);
  close(made);
  // If another process was faster, its file stays. If the file system has no hard links, SQLite creates the
  // file.
  static_cast<void>(link(unnamed.c_str(), path.c_str()));
  unlink(unnamed.c_str());
  return {};
}

void share_side_files(const std::string& path) {
  struct stat file {};
  if (stat(path.c_str(), &file) != 0 || (file.st_mode & S_IWGRP) == 0) return;
  for (const auto* end : {"-wal", "-shm"}) {
    const auto name = path + end;
    struct stat side {};
    if (lstat(name.c_str(), &side) != 0 || side.st_gid == file.st_gid || side.st_uid != geteuid()) continue;
    // If this fails, the next user is told that the file cannot be opened.
    if (lchown(name.c_str(), static_cast<uid_t>(-1), file.st_gid) != 0) return;
  }
}

bool may_write(const std::string& path) {
  return faccessat(AT_FDCWD, path.c_str(), W_OK, AT_EACCESS) == 0 &&
         faccessat(AT_FDCWD, directory_of(path).c_str(), W_OK, AT_EACCESS) == 0;
}

Failure explain(const std::string& path, std::string_view message) {
  const auto directory = directory_of(path);
  const auto may = [](const std::string& name, int mode) {
    return faccessat(AT_FDCWD, name.c_str(), mode, AT_EACCESS) == 0;
  };
  struct statvfs system {};
  if (statvfs(directory.c_str(), &system) == 0 && (system.f_flag & ST_RDONLY) != 0)
    return {Cause::misconfigured, "the file system is read-only"};
  for (const auto& name : {path, path + "-wal", path + "-shm"})
    if (may(name, F_OK) && !may(name, R_OK | W_OK))
      return {Cause::permission, "the current user cannot write to " + name};
  if (!may(directory, W_OK | X_OK))
    return {Cause::permission, "the current user cannot create files in " + directory +
                                   ", where SQLite keeps its -wal and -shm files"};
  return {Cause::other, std::string(message)};
}

bool is_local(std::uint32_t type, std::string_view name) {
  if (type == FUSE_SUPER_MAGIC) {
    // Most file systems on FUSE fetch their files from elsewhere. These two have a local disk below.
    return name == "fuseblk" || name == "fuse.fuse-overlayfs";
  }
  constexpr std::array<std::uint32_t, 13> kRemote = {
      NFS_SUPER_MAGIC, SMB_SUPER_MAGIC,  CIFS_SUPER_MAGIC, SMB2_SUPER_MAGIC, AFS_SUPER_MAGIC,
      AFS_FS_MAGIC,    CODA_SUPER_MAGIC, CEPH_SUPER_MAGIC, V9FS_MAGIC,       OCFS2_SUPER_MAGIC,
      0x01161970,  // GFS2
      0x0BD00BD0,  // Lustre
      0x786f4256,  // shared directories of VirtualBox
  };
  return std::find(kRemote.begin(), kRemote.end(), type) == kRemote.end();
}

}  // namespace redlock::sqlite
