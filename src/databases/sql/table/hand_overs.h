// Finds out which locks other clients have handed to this one: from their messages if the database can send
// any, and otherwise by polling (inquiries.h).
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "databases/sql/access/link.h"
#include "databases/sql/access/lock_reply.h"
#include "databases/sql/table/inquiries.h"
#include "databases/sql/table/lock_table.h"
#include "lock/core/base/time.h"
#include "lock/core/guard/guard_facts.h"
#include "lock/core/messages/request.h"

namespace redlock::sql {

class HandOvers {
 public:
  struct Events {
    // Gets true once this object detects hand-overs, so that the client itself need not poll; false when that
    // ends.
    std::function<void(bool)> subscribed;
    std::function<void(const std::string& key, const core::HandOverMessage&, const core::Reading&)> found;
  };
  HandOvers(const Link& link, LockTable& locks, Events events)
      : link_(link), locks_(locks), events_(std::move(events)) {}

  void subscribe(core::Waiter waiter);
  void on_up() { listen(); }
  void on_down();
  void on_message(std::string_view payload);

  // Call this before a request of the client is executed. It may change the request.
  void on_request(const std::string& key, core::Request& request);
  // `repeated` is true if the request was a heartbeat from inquire(), and not one that the client sent.
  void on_answer(const std::string& key, const core::Request& request, const LockReply& answer,
                 bool repeated);
  [[nodiscard]] std::optional<core::Micros> deadline() const { return inquiries_.deadline(); }
  // Returns the keys and heartbeats that the node must send again now.
  std::vector<std::pair<std::string, core::EnterRequest>> inquire(core::Micros now) {
    return inquiries_.take_due(now);
  }

 private:
  void listen();
  void begin(bool listens);

  const Link& link_;
  LockTable& locks_;
  Events events_;
  Inquiries inquiries_;
  core::Waiter waiter_ = core::kNobody;
  bool subscribed_ = false;
  bool listens_ = false;  // hand-over messages arrive on the connection
  bool asks_ = false;
};

}  // namespace redlock::sql
