// The kinds of lock nodes for the contract tests, each as the smallest deployment: one server, started by the
// test.
#pragma once

#include <map>
#include <memory>
#include <ostream>
#include <string>
#include <vector>

namespace redlock::test {

class Backend {
 public:
  Backend() = default;
  Backend(const Backend&) = delete;
  Backend& operator=(const Backend&) = delete;
  virtual ~Backend() = default;

  [[nodiscard]] virtual std::string url() const = 0;
};

struct BackendKind {
  const char* name;
  std::unique_ptr<Backend> (*start)();
  // The tests that do not apply to this kind, each with the reason.
  std::map<std::string, std::string> lacks{};

  friend void PrintTo(const BackendKind& kind, std::ostream* out) { *out << kind.name; }
};

// Those whose drivers were built. Redis is always one of them.
std::vector<BackendKind> backend_kinds();

}  // namespace redlock::test
