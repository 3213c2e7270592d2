// A running order service, and a customer who talks to it.
#pragma once

#include <httplib.h>

#include <cstdint>
#include <string>
#include <vector>

#include "tests/support/program.h"

namespace redlock::test {

struct Reply {
  int status = 0;  // 0: no answer
  std::string body;
  std::string retry_after{};
  bool connected = true;

  friend bool operator==(const Reply& a, const Reply& b) { return a.status == b.status && a.body == b.body; }
  friend std::ostream& operator<<(std::ostream& out, const Reply& reply) {
    return out << reply.status << ' ' << reply.body;
  }
};

class Instance {
 public:
  // Waits until the service is ready.
  Instance(const std::string& database, const std::vector<std::string>& nodes,
           const std::vector<std::string>& options = {});

  [[nodiscard]] Reply get(const std::string& path) const;
  [[nodiscard]] Reply post(const std::string& path, const std::string& body) const;
  // The same as an impatient customer does it: tries again until there is a final answer.
  [[nodiscard]] Reply insist(const std::string& path, const std::string& body) const;

  Program& process() { return program_; }
  [[nodiscard]] std::string log() const { return program_.output(); }
  [[nodiscard]] int port() const { return port_; }

 private:
  int port_ = 0;
  Program program_;
};

// Runs the service until it ends by itself, and returns its exit code and output.
struct Ended {
  int code;
  std::string output;
};
Ended run_service(const std::vector<std::string>& arguments);

// {"customer": "c7", "requestNo": "r1"}, and further members
std::string request(const std::string& number, const std::string& more = "");

}  // namespace redlock::test
