// Finds the process groups of the command's descendants, such as the one that `timeout` creates. `run` is a
// subreaper, so each descendant is below it in /proc.
//
// A process in another session counts as a deliberate daemon, and is left out. But `su -c` and `runuser -c`
// start a session too, and then wait for it. Such a session is a job.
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
};

class ProcessTree {
 public:
  // Create this on the main thread of `run`, before the command's process.
  explicit ProcessTree(bool with_daemons);
  ProcessTree(ProcessTree&&) = default;

  // Leaves out this process group, and whatever descends from it.
  void ignore(pid_t group);
  // Notes the children of `run`, which the warden could not find once `run` has died.
  void remember_children();
  // Looks for the groups anew. Empty without /proc. A job's session still counts once its parent has gone.
  const std::vector<pid_t>& groups();
  // Forgets the sessions for which no parent waits any more: their launchers have started daemons.
  void find_job_sessions();
  // Lists the running processes of those groups. `command` is 0 once it has exited. Not for the warden.
  std::vector<Descendant> describe(pid_t command);
  // Signals each group but `except`.
  void signal(int number, pid_t except);

 private:
  struct Process {
    pid_t id = 0;
    long long started = 0;  // tells it from a later process with the same id; 0: not read yet
  };
  enum class NewSession { daemon, job };  // what it means if a child has one

  [[nodiscard]] bool is_orphaned() const;
  void add_child(pid_t child, NewSession kind);
  void add_children_of_thread(pid_t parent, pid_t thread, NewSession kind);
  void add_children(pid_t parent, NewSession kind);
  void read_all_parents();
  void visit(Process& process);

  bool with_daemons_;
  bool has_proc_;
  bool lists_children_ = false;  // the kernel has CONFIG_PROC_CHILDREN
  pid_t root_;
  pid_t session_;
  std::vector<pid_t> ignored_;
  std::vector<Process> processes_;
  std::vector<pid_t> groups_;
  std::vector<pid_t> job_sessions_;
  std::vector<std::pair<pid_t, pid_t>> parents_;  // of all processes of the host, unless lists_children_
};

}  // namespace redlock::cli
