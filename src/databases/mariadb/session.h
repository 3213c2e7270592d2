// The client library's object for one connection, and what must be done around the library's calls.
#pragma once

#include <mysql.h>
#include <signal.h>

#include <memory>

namespace redlock::mariadb {

// OpenSSL writes to the socket without MSG_NOSIGNAL, which raises SIGPIPE if the server has gone. While an
// object of this class exists, the thread does not get that signal.
class NoSigpipe {
 public:
  // Does nothing unless `needed`: connections without TLS raise no signal.
  explicit NoSigpipe(bool needed);
  ~NoSigpipe();
  NoSigpipe(const NoSigpipe&) = delete;
  NoSigpipe& operator=(const NoSigpipe&) = delete;

 private:
  bool blocked_ = false;
  sigset_t before_{};
};

struct CloseSession {
  void operator()(MYSQL* session) const;
};
using Session = std::unique_ptr<MYSQL, CloseSession>;

// Returns null if there is no memory.
Session make_session();
bool uses_tls(MYSQL* session);

}  // namespace redlock::mariadb
