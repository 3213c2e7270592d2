// The message by which a client tells another one that it was handed a lock, where the database can send
// messages (PostgreSQL's NOTIFY). The receiver reads the lock's row before it relies on the message.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "lock/core/messages/request.h"

namespace redlock::sql {

struct HeardHandOver {
  std::string key;
  core::HandOverMessage message;
};

// The channel on which this client gets its messages.
std::string channel_of(core::Waiter waiter);
// Letters, digits and spaces only, so it needs no escapes. The key is hexadecimal.
std::string hand_over_text(std::string_view key, const core::HandOverMessage& message);
std::optional<HeardHandOver> read_hand_over_text(std::string_view text);

// Hand-over messages that are sent together with the change of the row.
class HandOverList {
 public:
  void add(core::Waiter waiter, std::string_view key, const core::HandOverMessage& message) {
    json_ += json_.empty() ? "[" : ",";
    json_ += "[\"" + channel_of(waiter) + "\",\"" + hand_over_text(key, message) + "\"]";
  }
  [[nodiscard]] bool empty() const { return json_.empty(); }
  [[nodiscard]] std::string json() const { return json_.empty() ? "[]" : json_ + "]"; }

 private:
  std::string json_;
};

}  // namespace redlock::sql
