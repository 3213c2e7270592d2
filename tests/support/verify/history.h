// A history records which client had which lock, from when and until when. Each record is called a hold. All
// times come from one reference clock, `TrueTime`: the simulator's clock, or the monotonic clock of the
// machine on which a real test runs.
//
// A hold begins only when the client learns that it has the lock. A call without an answer may have set keys
// on nodes, but adds no hold. If an extension gets no answer, the hold keeps its old end.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace redlock::verify {

using TrueTime = std::chrono::microseconds;

enum class Ending : unsigned char {
  open,      // not ended yet; the hold lasts until its validity is over
  released,  // ended when release was called, whatever the nodes answered
  lost,      // ended when the holder stopped because of a loss
  died       // ended with the holder's process
};
[[nodiscard]] std::string_view to_string(Ending ending);

// Values of Hold::sharing. They say who else may have the lock at the same time: nobody, or other readers.
// Any other value is a number of permits. Then so many clients may have the lock.
inline constexpr std::uint16_t kExclusive = 0;
inline constexpr std::uint16_t kReaders = UINT16_MAX;

struct Hold {
  std::string name;
  std::string who;
  std::string token;
  TrueTime granted{0};
  TrueTime until{0};  // when validity ends by the holder's own clocks, converted to TrueTime
  TrueTime ended{0};  // unused while `ending` is open
  Ending ending = Ending::open;
  std::uint64_t fencing = 0;  // 0: the lease came without a fencing token
  std::uint16_t sharing = kExclusive;

  // When the hold ends. The next hold may begin at exactly that time.
  [[nodiscard]] TrueTime end() const { return ending == Ending::open || until < ended ? until : ended; }
};

class History {
 public:
  void granted(TrueTime at, std::string who, std::string name, std::string token, TrueTime until);
  // The next five functions find a hold by its token. They ignore a token that was never granted, because a
  // call without an answer adds no hold.

  // An earlier `until` than before is ignored, because the holder may have relied on the later one.
  void extended(const std::string& token, TrueTime until);
  // The holder detaches the lease. The next process learns an end that is earlier by `margin`.
  void detached(const std::string& token, TrueTime margin);
  void fenced(const std::string& token, std::uint64_t fencing);
  void shared(const std::string& token, std::uint16_t sharing);
  // Only the first end that is reported for a hold counts.
  void ended(TrueTime at, const std::string& token, Ending how);
  // Ends all holds of the client `who`.
  void died(TrueTime at, const std::string& who);

  [[nodiscard]] const std::vector<Hold>& holds() const { return holds_; }

 private:
  std::vector<Hold> holds_;
  std::map<std::string, std::size_t, std::less<>> by_token_;
};

// Returns the holds as a table, one line each, in the given order.
[[nodiscard]] std::string table(const std::vector<Hold>& holds);
// Formats a time in seconds, such as 12.345678.
[[nodiscard]] std::string seconds(TrueTime at);

}  // namespace redlock::verify
