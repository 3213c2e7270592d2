// Makes a connection to a PostgreSQL server without blocking the loop. libpq would block while it looks up a
// host name, so this class looks it up first. Then it tries the addresses one after the other.
#pragma once

#include <libpq-fe.h>
#include <uv.h>

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "databases/postgresql/errors.h"
#include "databases/postgresql/handles.h"
#include "databases/postgresql/parameters.h"
#include "lock/os/lookup.h"

namespace redlock::postgresql {

class Connector {
 public:
  // Gets the connection, or null and the reason. Called once, from the loop.
  using Done = std::function<void(PGconn*, Failure)>;

  Connector(uv_loop_t* loop, Handles& handles, Socket& socket, Parameters parameters, Done done);
  // Call this whenever the socket is ready, until `done` was called.
  void advance();
  // Ends the attempt without a result.
  void close();

 private:
  void begin();
  void looked_up(os::Found found);
  void try_next();
  void abandon();
  void finish(PGconn* connection);

  uv_loop_t* loop_;
  Handles& handles_;
  Socket& socket_;
  Parameters parameters_;
  Done done_;
  Timer timer_;
  std::unique_ptr<os::Lookup> lookup_;
  std::vector<std::string> addresses_;
  std::size_t next_ = 0;
  PGconn* connection_ = nullptr;
  Failure failure_;
};

}  // namespace redlock::postgresql
