// Hands the terminal to a command. Without a terminal every function does nothing.
#include "cli/system/terminal.h"

#include <fcntl.h>
#include <sys/wait.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <string_view>

#include "cli/system/signals.h"

namespace redlock::cli {

namespace {

// A shell without job control leaves a background command in the script's process group, makes it ignore
// SIGINT and SIGQUIT, and redirects its input. Scripts and wrappers can override either of the last two, so
// one is enough.
bool may_be_background_of_script() {
  return ::getpgrp() != ::getpid() &&
         ((is_ignored(SIGINT) && is_ignored(SIGQUIT)) || ::isatty(STDIN_FILENO) == 0);
}

}  // namespace

bool moves_cursor() {
  const char* term = std::getenv("TERM");
  return term != nullptr && std::string_view(term) != "dumb";
}

Terminal::Terminal() : terminal_(::open("/dev/tty", O_RDWR | O_CLOEXEC | O_NOCTTY)) {}

bool Terminal::ours() const {
  return terminal_.valid() && ::tcgetpgrp(terminal_.number()) == ::getpgrp();
}

bool Terminal::wanted_at_once() {
  return !is_pipe(STDIN_FILENO) && !is_pipe(STDOUT_FILENO) && !may_be_background_of_script();
}

void Terminal::hand_to(pid_t group) {
  if (!ours()) return;
  if (!has_settings_) has_settings_ = ::tcgetattr(terminal_.number(), &settings_) == 0;
  if (::tcsetpgrp(terminal_.number(), group) == 0) handed_to_ = group;
}

bool Terminal::handed_over() const {
  if (handed_to_ == 0) return false;
  const pid_t foreground = ::tcgetpgrp(terminal_.number());
  if (foreground <= 0) return false;
  // The command may be a shell that was killed while one of its jobs had the terminal. That job has either
  // exited, or become our child.
  siginfo_t child{};
  return foreground == handed_to_ || (::kill(-foreground, 0) != 0 && errno == ESRCH) ||
         ::waitid(P_PGID, foreground, &child, WEXITED | WNOHANG | WNOWAIT) == 0;
}

void Terminal::take_back() {
  if (handed_over()) ::tcsetpgrp(terminal_.number(), ::getpgrp());
  handed_to_ = 0;
}

void Terminal::restore_settings() const {
  if (has_settings_ && ours()) ::tcsetattr(terminal_.number(), TCSANOW, &settings_);
}

}  // namespace redlock::cli
