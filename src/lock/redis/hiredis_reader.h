// Parses replies with hiredis, directly into the caller's Value. This is the only place where the library
// calls hiredis.
//
// hiredis 0.14 and 1.x have the same symbols but incompatible ABIs, and an application may link either. So
// the library normally contains a private copy of hiredis's reader under other names
// (cmake/RedlockHiredis.cmake).
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "lock/redis/codec.h"

struct redisReader;

namespace redlock::redis {

// Returns an error message if the library uses the shared hiredis, and the process has loaded an incompatible
// version.
std::optional<std::string> hiredis_mismatch();

// Requires that there is no hiredis_mismatch(). hiredis 0.14 knows neither limits nor RESP3, so give the
// reader only what ReplyScanner has accepted and converted.
class HiredisReader {
 public:
  HiredisReader();

  void feed(std::string_view bytes);
  // Parses the next reply, which must have been fed completely. It allocates nothing if `out` has held a
  // reply of the same shape. Returns false if hiredis rejects the reply; the reader is then unusable.
  [[nodiscard]] bool read(Value& out);
  [[nodiscard]] std::string_view error() const;

 private:
  struct Free {
    void operator()(redisReader* reader) const;
  };
  std::unique_ptr<redisReader, Free> reader_;
};

}  // namespace redlock::redis
