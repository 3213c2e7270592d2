// Each lock of a chaos run protects two registers, which store who wrote last. They are in a Redis server
// that no fault affects. The plain register accepts every write. The fenced register refuses an outdated
// fencing token, both for reading and for writing (redlock/fencing.h).
//
// A write also returns the previous writer, in the same atomic step. So chaos_judge needs no clock to see who
// overwrote whom. Each series, a part of a run, has its own registers, because the next one uses the same
// names for its processes.
#pragma once

#include <hiredis/hiredis.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace redlock::chaos {

struct RegisterAddress {
  std::string host;
  int port = 0;
  std::string space;  // the name of the series
};

// One connection, for use by one thread. It reconnects after an error.
class Registers {
 public:
  explicit Registers(RegisterAddress address) : address_(std::move(address)) {}

  enum class Outcome { done, refused, unreachable };
  struct Answer {
    Outcome outcome = Outcome::unreachable;
    std::string last;   // the last writer; empty: none yet
    std::string fault;  // if the server was unreachable: the reason, in one line
  };
  Answer read(const std::string& name);
  Answer read_fenced(const std::string& name, std::uint64_t fence);
  Answer write(const std::string& name, const std::string& who);
  Answer write_fenced(const std::string& name, std::uint64_t fence, const std::string& who);

 private:
  [[nodiscard]] std::string key(const char* kind, const std::string& name) const;
  // Returns the command, preceded by the check of the fencing token.
  [[nodiscard]] std::vector<std::string> checked(const std::string& name, std::uint64_t fence,
                                                 const std::vector<std::string>& command) const;
  Answer ask(const std::vector<std::string>& arguments);
  bool connect(std::string& fault);

  struct Free {
    void operator()(redisContext* context) const { redisFree(context); }
  };
  RegisterAddress address_;
  std::unique_ptr<redisContext, Free> context_;
};

}  // namespace redlock::chaos
