// Finds the process groups of the command's descendants, such as the one that `timeout` creates. `run` is a
// subreaper, so each descendant is below it in /proc.
//
// A process in another session than `run` is a daemon. It gets the same signals as the others.
//
// The warden has a copy of this object. It is forked from a process with several threads, so nothing that
// it calls allocates memory.
#pragma once

#include <sys/types.h>

#include <string>
#include <utility>
#include <vector>

namespace redlock::cli {

// Whether the process runs a POSIX shell. False if /proc does not tell.
bool is_shell(pid_t process);

struct Descendant {
  std::string text;               // "NAME (PID)"
  bool is_in_background = false;  // started with `&` or nohup, or left by its parent
  bool is_daemon = false;
};

class ProcessTree {
 public:
  // Create this on the main thread of `run`, before the command's process.
  ProcessTree();
  ProcessTree(ProcessTree&&) = default;

  // Leaves out this process group, and whatever descends from it.
  void ignore(pid_t group);
  // Notes the children of `run`, which the warden could not find once `run` has died.
  void remember_children();
  // Looks for the groups anew. Empty without /proc.
  const std::vector<pid_t>& groups();
  // What the last call of groups() has found in the session of `run`.
  struct Session {
    bool has_processes = false;
    bool has_zombies = false;  // they keep their groups in existence until their parents reap them
  };
  [[nodiscard]] Session own_session() const { return own_session_; }
  // Lists the running processes of those groups. `command` is 0 once it has exited. Not for the warden.
  std::vector<Descendant> describe(pid_t command);
  // Signals each group but `except`.
  void signal(int number, pid_t except);

 private:
  struct Process {
    pid_t id = 0;
    long long started = 0;  // tells it from a later process with the same id; 0: not read yet
  };

  [[nodiscard]] bool is_orphaned() const;
  void add_child(pid_t child);
  void add_children_of_thread(pid_t parent, pid_t thread);
  void add_children(pid_t parent);
  void read_all_parents();
  void visit(Process& process);

  bool has_proc_;
  bool lists_children_ = false;  // the kernel has CONFIG_PROC_CHILDREN
  pid_t root_;
  pid_t session_;
  std::vector<pid_t> ignored_;
  std::vector<Process> processes_;
  std::vector<pid_t> groups_;
  Session own_session_;
  std::vector<std::pair<pid_t, pid_t>> parents_;  // of all processes of the host, unless lists_children_
};

}  // namespace redlock::cli
