#include "databases/mariadb/session.h"

#include <ctime>
#include <mutex>

namespace redlock::mariadb {
namespace {

sigset_t sigpipe() {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGPIPE);
  return set;
}

bool is_pending() {
  sigset_t pending;
  sigpending(&pending);
  return sigismember(&pending, SIGPIPE) == 1;
}

// At its first use, the client library makes the whole process ignore SIGPIPE, and with it all programs that
// the process starts later. This restores the application's own handling of that signal.
void start_library() {
  static std::once_flag once;
  std::call_once(once, [] {
    struct sigaction before {};
    sigaction(SIGPIPE, nullptr, &before);
    mysql_library_init(0, nullptr, nullptr);
    sigaction(SIGPIPE, &before, nullptr);
  });
}

}  // namespace

NoSigpipe::NoSigpipe(bool needed) {
  if (!needed || is_pending()) return;
  const sigset_t set = sigpipe();
  blocked_ = pthread_sigmask(SIG_BLOCK, &set, &before_) == 0;
}

NoSigpipe::~NoSigpipe() {
  if (!blocked_) return;
  const sigset_t set = sigpipe();
  const timespec at_once{};
  if (is_pending()) sigtimedwait(&set, nullptr, &at_once);
  pthread_sigmask(SIG_SETMASK, &before_, nullptr);
}

void CloseSession::operator()(MYSQL* session) const {
  const NoSigpipe quiet(uses_tls(session));
  mysql_close(session);
}

Session make_session() {
  start_library();
  return Session(mysql_init(nullptr));
}

bool uses_tls(MYSQL* session) {
  return mysql_get_ssl_cipher(session) != nullptr;
}

}  // namespace redlock::mariadb
