// A database as a program uses it without this library: blocking calls of its C library, and prepared
// statements. bench/run compares the library's locks with these. Each file next to this one is for one
// database, and is only compiled if its client library is installed.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "redlock/node_url.h"

namespace redlock::bench {

// A statement with the values of its parameters, which stay the same for the whole run. One without
// parameters begins or ends a transaction.
struct BareStatement {
  std::string text;
  std::vector<std::string> values{};
};

// What a client does in one turn. bench/harness/choosing.py makes the table bench_rows.
struct BareWork {
  std::vector<BareStatement> acquire;
  std::vector<BareStatement> release;
};

// The kinds of work, as in the option --peer: `table`, `session`, `row` (SELECT ... FOR UPDATE) and
// `condition` (UPDATE ... WHERE). `name` is the row or lock of this client. Returns nothing if the database
// lacks this kind.
using MakeWork = BareWork (*)(const std::string& kind, const std::string& name);

class BareDatabase {
 public:
  BareDatabase() = default;
  BareDatabase(const BareDatabase&) = delete;
  BareDatabase& operator=(const BareDatabase&) = delete;
  virtual ~BareDatabase() = default;

  // Returns the number of the prepared statement.
  virtual std::size_t prepare(const BareStatement& statement) = 0;
  // Returns how many rows it changed or, if it returned a row, the number in there. Ends the program if the
  // statement fails.
  virtual long execute(std::size_t statement) = 0;
};

struct BareDriver {
  NodeUrl::Transport transport;
  MakeWork work;
  std::unique_ptr<BareDatabase> (*connect)(const NodeUrl& url);
};

// The databases that this program was built with. The file of each adds it when the program starts.
std::vector<BareDriver>& bare_drivers();
inline bool add_bare_driver(const BareDriver& driver) {
  bare_drivers().push_back(driver);
  return true;
}

[[noreturn]] void bare_failure(const std::string& text);

}  // namespace redlock::bench
