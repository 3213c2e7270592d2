// Finds the process groups of the command's descendants, such as the one that `timeout` creates. `run` is a
// subreaper, so each descendant is below it in /proc.
//
// The warden has a copy of this object. It is forked from a process with several threads, so nothing that
// it calls allocates memory.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

namespace redlock::cli {

// Whether the process runs a POSIX shell. False if /proc does not tell.
bool is_shell(pid_t process);

class ProcessTree {
 public:
  // Create this on the main thread of `run`, before the command's process. A process in another session may
  // be a deliberate daemon, so it counts only `with_daemons`.
  explicit ProcessTree(bool with_daemons);
  ProcessTree(ProcessTree&&) = default;

  // Leaves out this process group, and whatever descends from it.
  void ignore(pid_t group);
  // Notes the children of `run`, which the warden could not find once `run` has died.
  void remember_children();
  // Looks for the groups anew. Empty if /proc does not list children.
  const std::vector<pid_t>& groups();
  // Lists the running processes of those groups, each as "NAME (PID)". Not for the warden.
  std::vector<std::string> describe();
  // Signals each group but `except`.
  void signal(int number, pid_t except);

 private:
  struct Process {
    pid_t id = 0;
    long long started = 0;  // tells it from a later process with the same id; 0: not read yet
  };

  [[nodiscard]] bool is_orphaned() const;
  void add_children(pid_t parent, pid_t thread);
  void add_children_of_threads(pid_t parent);
  bool visit(Process& process);

  bool with_daemons_;
  bool has_proc_;
  pid_t root_;
  pid_t session_;
  std::vector<pid_t> ignored_;
  std::vector<Process> processes_;
  std::vector<pid_t> groups_;
};

}  // namespace redlock::cli
