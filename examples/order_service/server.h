// What all requests have in common: limits, errors as JSON, a line in the log, and no answer lost at the end.
#pragma once

#include <httplib.h>

#include <atomic>
#include <functional>
#include <string>

#include "answer.h"

namespace shop {

struct Call {
  const httplib::Request& http;
  std::string body{};
  std::string request_no{};  // the handler sets it, for the log
};

class Server : private httplib::Server {
 public:
  using Handler = std::function<Answer(Call&)>;

  Server();

  // A pattern is a regular expression for the whole path.
  void get(const std::string& pattern, const Handler& handler);
  void post(const std::string& pattern, const Handler& handler);
  // Like get(), but answers even while the largest number of other requests wait.
  void always_get(const std::string& pattern, const Handler& handler);

  // Returns the port, which the system chooses if `port` is 0. Returns 0 if the address cannot be used.
  int listen(const std::string& host, int port);
  // Serves until another thread calls drain().
  void run() { listen_after_bind(); }
  // Accepts no more connections. run() returns when all requests have their answers.
  void drain();

 private:
  Answer limited(const Handler& handler, Call& call);

  std::atomic<int> busy_ = 0;
};

}  // namespace shop
