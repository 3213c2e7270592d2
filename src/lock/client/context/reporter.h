// Creates the errors and reports that users get. They list each node by its label, with its answer.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "lock/client/interface/host.h"
#include "lock/client/interface/reports.h"
#include "lock/client/interface/types.h"
#include "lock/client/votes/node_states.h"
#include "lock/core/base/time.h"
#include "lock/core/session.h"
#include "lock/core/vote/votes.h"
#include "redlock/error.h"

namespace redlock::client {

class Reporter {
 public:
  Reporter(Host& host, const ClientConfig& config, const NodeStates& states)
      : host_(host),
        config_(config),
        states_(states),
        labels_(std::make_shared<const Labels>(config.node_labels)) {}

  [[nodiscard]] Reports reports(const core::Votes& votes, const Messages& messages) const {
    return {labels_, votes, messages};
  }
  // If no node was asked, the error lists none.
  [[nodiscard]] Error error(ErrorCode code, const core::Votes& votes, const Messages& messages) const;
  // Explains why a lease was lost. `session` is its state machine.
  [[nodiscard]] Error loss(const core::Session& session, const Messages& messages, core::Instant now) const;
  // Explains the loss of a lease that was given up because this machine's clock fell behind.
  [[nodiscard]] Error clock_loss() const;

 private:
  [[nodiscard]] std::string advice(ErrorCode code, const core::Votes& votes) const;

  Host& host_;
  const ClientConfig& config_;
  const NodeStates& states_;
  std::shared_ptr<const Labels> labels_;
};

}  // namespace redlock::client
