// Connects to a server, on a thread of its own. The client library has non-blocking calls for connecting, but
// they block nevertheless during the TLS handshake.
#pragma once

#include <uv.h>

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "databases/mariadb/errors.h"
#include "databases/mariadb/product.h"
#include "databases/mariadb/rivals.h"
#include "databases/mariadb/session.h"
#include "lock/os/bell.h"
#include "lock/os/lookup.h"
#include "redlock/node_url.h"
#include "redlock/options.h"

namespace redlock::mariadb {

// What a node's URL and the TLS options mean for a connection.
struct Parameters {
  std::string host;       // empty: the server's Unix socket
  std::string socket;     // its path; empty: the default of the client library
  bool with_tls = false;  // use TLS if the server offers it
  bool needs_tls = false;
  TlsOptions tls;
};

struct Connected {
  Session session;         // null if the attempt failed
  bool is_pooled = false;  // the connection's id differs from the one in the server's greeting
  Product product = Product::mariadb;
  sql::Cell replaceable_mark{};  // the guard's mark, if the server was writable and showed no rival
  Failure failure{};
};

class Connector {
 public:
  using Done = std::function<void(Connected)>;

  Connector(const NodeUrl& url, const TlsOptions& tls, sql::Access access);
  ~Connector();
  Connector(const Connector&) = delete;
  Connector& operator=(const Connector&) = delete;

  // Calls `done` once, on the loop. The object must exist until then.
  void start(uv_loop_t* loop, Done done);
  // Ends the attempt at once. `done` is still called.
  void cancel();

 private:
  void start_thread(uv_loop_t* loop);
  void finish();

  static int on_wait(my_socket socket, my_bool to_read, int limit);
  int wait(my_socket socket, bool to_read);
  static void on_transfer(int mode, MYSQL* session, const unsigned char* bytes, std::size_t size);
  void on_greeting(MYSQL* session, std::string_view bytes);

  // These run on the connector's own thread.
  void connect();
  bool try_address(const std::string& address);
  void set_options(MYSQL* session) const;
  bool set_up(MYSQL* session);
  bool rule_out_cluster(MYSQL* session);
  bool rule_out_replica(MYSQL* session, bool has_table);
  bool ask(MYSQL* session, const std::string& statement, sql::Row& row);
  bool ask(MYSQL* session, const std::string& statement, Values& values);
  bool fail(Cause cause, std::string text);
  bool fail(MYSQL* session);

  NodeUrl url_;
  Parameters to_;
  sql::Access access_;
  std::unique_ptr<os::Lookup> lookup_;
  os::Found found_;
  std::shared_ptr<os::Bell> bell_;  // rings when the thread has done its work
  Done done_;
  int cancelled_;  // an eventfd, readable after cancel()
  Connected result_;
  bool is_last_address_ = false;
  bool has_waited_ = false;  // since the attempt with this address began
  bool is_greeted_ = false;
  bool is_broken_ = false;  // a read or write has failed
  bool lacks_tls_ = false;
  bool has_name_ = false;  // the library knows which name the certificate must have
};

}  // namespace redlock::mariadb
