// Stores the nodes' answers to the latest requests of a call, in the compact form of lock/core/vote/votes.h.
// They are converted to text only on demand. After a success hardly any caller reads that text, and it takes
// more memory than the lease.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "lock/core/vote/votes.h"
#include "redlock/error.h"

namespace redlock::client {

// The nodes' names, in the order of the configuration.
using Labels = std::vector<std::string>;

// The error messages that servers sent with their answers. Usually empty.
using Messages = std::vector<std::pair<core::Node, std::string>>;
// Stores the message of a node, and replaces its previous one. Otherwise a call that waits for days would
// collect too many.
void note(Messages& messages, core::Node node, std::string_view text);
// The same for a reply. A vote may follow a timeout, whose message then no longer applies.
void note(Messages& messages, core::Node node, const core::Reply& reply, std::string_view text);

class Reports {
 public:
  Reports() = default;
  Reports(std::shared_ptr<const Labels> labels, core::Votes votes, Messages messages)
      : labels_(std::move(labels)), votes_(std::move(votes)), messages_(std::move(messages)) {}

  [[nodiscard]] std::vector<NodeReport> list() const;
  operator std::vector<NodeReport>() const { return list(); }  // NOLINT: implicit, so callers get the list

 private:
  std::shared_ptr<const Labels> labels_;  // null: no node was asked
  core::Votes votes_;
  Messages messages_;
};

}  // namespace redlock::client
