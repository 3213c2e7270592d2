#include "cli/run/process_tree.h"

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string_view>
#include <utility>

#include "cli/system/descriptor.h"
#include "redlock/name.h"

namespace redlock::cli {
namespace {

constexpr std::size_t kMaxTreeSize = 32768;
constexpr std::size_t kMaxProcessesOfHost = 1U << 20;

template <class... Ids>
Descriptor open_in_proc(fmt::format_string<Ids&...> path, Ids... ids) {
  std::array<char, 64> text{};
  fmt::format_to_n(text.data(), text.size() - 1, path, ids...);
  return Descriptor(::open(text.data(), O_RDONLY | O_CLOEXEC));
}

long long leading_number(std::string_view text) {
  long long number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

// Calls `visit` for each entry whose name is an id.
template <class Visit>
void for_each_id_in(const Descriptor& directory, Visit visit) {
  alignas(dirent64) std::array<char, 4096> buffer{};
  for (long size = 0;
       (size = ::syscall(SYS_getdents64, directory.number(), buffer.data(), buffer.size())) > 0;) {
    for (long at = 0; at < size;) {
      const auto* const entry = reinterpret_cast<const dirent64*>(buffer.data() + at);
      if (const auto id = leading_number(entry->d_name)) visit(static_cast<pid_t>(id));
      at += entry->d_reclen;
    }
  }
}

// /proc may be missing, or show the ids of another PID namespace.
bool has_own_proc() {
  std::array<char, 16> self{};
  return ::readlink("/proc/self", self.data(), self.size() - 1) > 0 &&
         leading_number(self.data()) == ::getpid();
}

struct ProcessStatus {
  bool has_exited;
  pid_t parent;
  pid_t group;
  pid_t session;
  long long started;
  long long ignored_signals;  // bit 0 stands for signal 1
  bool is_clone;              // its exit sends no SIGCHLD
};

// The fields are numbered as in proc(5). The second is the program's name, which may contain anything.
std::optional<ProcessStatus> read_status(pid_t process) {
  std::array<char, 1024> buffer{};
  if (::read(open_in_proc("/proc/{}/stat", process).number(), buffer.data(), buffer.size() - 1) <= 0)
    return std::nullopt;
  std::string_view rest = buffer.data();
  rest.remove_prefix(rest.rfind(')') + 1);
  const bool is_zombie = rest.starts_with(" Z");
  std::array<long long, 39> fields{};
  for (std::size_t number = 3; number < fields.size(); ++number) {
    rest.remove_prefix(rest.find(' ') + 1);
    fields.at(number) = leading_number(rest);
  }
  const auto id = [&](std::size_t number) { return static_cast<pid_t>(fields.at(number)); };
  const bool has_other_threads = fields[20] > 1;
  return ProcessStatus{
      is_zombie && !has_other_threads, id(4), id(5), id(6), fields[22], fields[33], fields[38] == 0};
}

void add_once(std::vector<pid_t>& ids, pid_t id) {
  if (ids.size() < ids.capacity() && std::ranges::count(ids, id) == 0) ids.push_back(id);
}

}  // namespace

bool is_shell(pid_t process) {
  constexpr std::array<std::string_view, 9> kShells{"sh",    "ash",  "bash", "dash",   "ksh",
                                                    "ksh93", "mksh", "zsh",  "busybox"};
  std::error_code ignored;
  const std::string file =
      std::filesystem::read_symlink(fmt::format("/proc/{}/exe", process), ignored).filename();
  const std::string program = file.substr(0, file.find(' '));  // an upgrade appends " (deleted)"
  return std::ranges::count(kShells, program) > 0;
}

ProcessTree::ProcessTree() : has_proc_(has_own_proc()), root_(::getpid()), session_(::getsid(0)) {
  ignored_.reserve(kMaxTreeSize);
  processes_.reserve(kMaxTreeSize);
  groups_.reserve(kMaxTreeSize);
  lists_children_ = open_in_proc("/proc/{}/task/{}/children", root_, root_).valid();
  if (!lists_children_) parents_.reserve(kMaxProcessesOfHost);
  ignore(::getpgrp());
  remember_children();  // those of the shell that exec'ed this process
  for (const Process& sibling : processes_) ignore(::getpgid(sibling.id));
}

void ProcessTree::ignore(pid_t group) {
  add_once(ignored_, group);
}

bool ProcessTree::is_orphaned() const {
  return ::getpid() != root_ && ::getppid() != root_;
}

void ProcessTree::add_child(pid_t child) {
  const bool is_new = std::ranges::count(processes_, child, &Process::id) == 0;
  if (is_new && processes_.size() < processes_.capacity()) processes_.push_back({child});
}

void ProcessTree::add_children_of_thread(pid_t parent, pid_t thread) {
  const Descriptor list = open_in_proc("/proc/{}/task/{}/children", parent, thread);
  std::array<char, 4096> buffer{};
  pid_t child = 0;
  for (ssize_t size = 0; (size = ::read(list.number(), buffer.data(), buffer.size())) > 0;) {
    for (const char c : std::string_view(buffer.data(), static_cast<std::size_t>(size))) {
      if (c == ' ') {
        add_child(std::exchange(child, 0));
      } else {
        child = 10 * child + (c - '0');
      }
    }
  }
}

// The other threads of `run` start only password commands.
void ProcessTree::add_children(pid_t parent) {
  if (!lists_children_) {
    for (const auto& [process, its_parent] : parents_)
      if (its_parent == parent) add_child(process);
  } else if (parent == root_) {
    add_children_of_thread(root_, root_);
  } else {
    for_each_id_in(open_in_proc("/proc/{}/task", parent),
                   [&](pid_t thread) { add_children_of_thread(parent, thread); });
  }
}

void ProcessTree::read_all_parents() {
  parents_.clear();
  for_each_id_in(open_in_proc("/proc"), [this](pid_t process) {
    const auto status = read_status(process);
    if (status && parents_.size() < parents_.capacity()) parents_.emplace_back(process, status->parent);
  });
}

// The only clones among the children of `run` keep password commands (system/hidden_command.cpp).
void ProcessTree::remember_children() {
  if (has_proc_ && !lists_children_) read_all_parents();
  if (has_proc_ && !is_orphaned()) add_children(root_);
  for (Process& process : processes_) {
    const auto status = read_status(process.id);
    if (status && process.started == 0) process.started = status->started;
    if (!status || status->started != process.started || (status->is_clone && status->parent == root_))
      process.id = 0;
  }
  std::erase_if(processes_, [](const Process& process) { return process.id == 0; });
}

// If the process has just exited, its children may have moved to `run` unseen, so it counts until `run` has
// reaped it.
void ProcessTree::visit(Process& process) {
  const auto status = read_status(process.id);
  if (!status || status->group <= 1 || std::ranges::count(ignored_, status->group) > 0) return;
  process.started = status->started;
  const bool counts = !status->has_exited || status->parent == root_;
  if (counts) add_once(groups_, status->group);
  if (status->session == session_) (counts ? own_session_.has_processes : own_session_.has_zombies) = true;
  add_children(process.id);
}

const std::vector<pid_t>& ProcessTree::groups() {
  // Once `run` has died, orphans leave the tree, but they stay in their groups.
  const bool keeps_groups = is_orphaned();
  std::erase_if(groups_,
                [=](pid_t group) { return !keeps_groups || (::kill(-group, 0) != 0 && errno == ESRCH); });
  own_session_ = {};
  remember_children();
  for (std::size_t next = 0; next < processes_.size();)
    visit(processes_[next++]);  // the list grows meanwhile
  return groups_;
}

std::vector<Descendant> ProcessTree::describe(pid_t command) {
  constexpr long long kBackgroundSignals = 1 << (SIGHUP - 1) | 1 << (SIGINT - 1);
  const auto own = read_status(root_);
  const long long signals = kBackgroundSignals & ~(own ? own->ignored_signals : 0);
  const std::vector<pid_t>& found = groups();
  std::vector<Descendant> described;
  for (const Process& process : processes_) {
    const auto status = read_status(process.id);
    if (!status || status->has_exited || std::ranges::count(found, status->group) == 0) continue;
    std::string name;
    std::getline(std::ifstream(fmt::format("/proc/{}/comm", process.id)), name);
    const bool was_left = command != 0 && status->parent == root_;
    described.push_back(
        {.text = fmt::format("{} ({})", printable(name), process.id),
         .is_in_background = process.id != command && (was_left || (status->ignored_signals & signals) != 0),
         .is_daemon = status->session != session_});
  }
  return described;
}

void ProcessTree::signal(int number, pid_t except) {
  for (const pid_t group : groups())
    if (group != except) ::kill(-group, number);
}

}  // namespace redlock::cli
