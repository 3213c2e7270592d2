// Does what hiredis 0.14 cannot: it enforces the limits of a reply, and converts RESP3 to RESP2
// (https://github.com/redis/redis-specifications, protocol/RESP3.md). It reads only line ends and lengths,
// and leaves the values to hiredis.
//
// hiredis gets only complete replies, so it never reserves memory for a length that an untrusted server
// merely claims. Each scan continues where the last one stopped, so replies in many pieces cost no more than
// whole ones.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "lock/redis/codec.h"

namespace redlock::redis {

class ReplyScanner {
 public:
  enum class Status : std::uint8_t { whole, need_more, broken };

  struct Replacement {
    std::size_t at = 0;    // counted from the reply's first byte
    std::size_t size = 0;  // number of bytes that are replaced
    std::string text;
  };

  explicit ReplyScanner(DecoderLimits limits) : limits_(limits) {}

  // `bytes` begins with the reply's first byte. If the result is `need_more`, call this again with the same
  // bytes and those that have arrived since. After `whole` or `broken`, call restart() first.
  Status scan(std::string_view bytes);
  // The reply's length. Valid after scan() returned `whole`.
  [[nodiscard]] std::size_t size() const { return at_; }
  // What turns the reply into RESP2, in order of position. Valid after scan() returned `whole`.
  [[nodiscard]] const std::vector<Replacement>& replacements() const { return replacements_; }
  // Why the reply was refused, in one printable line. Valid after scan() returned `broken`.
  [[nodiscard]] const std::string& problem() const { return problem_; }
  void restart() {
    at_ = searched_ = bulk_end_ = items_ = 0;
    open_.clear();
    replacements_.clear();
  }

 private:
  Status scan_line(std::string_view bytes);
  Status resp3_scalar(char type, std::string_view line, std::size_t next);
  Status string(char type, std::size_t size, std::size_t next);
  Status array(char type, std::size_t size, std::size_t next);
  void replace(std::size_t size, std::string_view text);
  Status item_ends(std::size_t at);
  Status broken(std::string_view problem);

  DecoderLimits limits_;
  std::size_t at_ = 0;             // where the current item begins
  std::size_t searched_ = 0;       // the current line does not end before this position
  std::size_t bulk_end_ = 0;       // the end of the current item if it is a bulk string, otherwise 0
  std::size_t items_ = 0;          // number of items in all arrays of this reply so far
  std::vector<std::size_t> open_;  // for each array around the current item: how many items are still to come
  std::vector<Replacement> replacements_;
  std::string problem_;
};

}  // namespace redlock::redis
