// All that a link to a node may report to the client, or ask of it. host.h specifies the order of the events.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "lock/client/interface/host.h"
#include "lock/core/guard/guard.h"
#include "lock/core/messages/reply.h"

namespace redlock::client {

class NodeEvents {
 public:
  // ---- the connection
  virtual void on_identified(core::Node node, core::ServerId server) = 0;
  virtual void on_node_up(core::Node node) = 0;
  virtual void on_node_down(core::Node node) = 0;
  // Reports whether the client is now subscribed to hand-over messages of this node.
  virtual void on_subscribed(core::Node node, bool listening) = 0;

  // ---- requests for locks
  // Returns the reply to a request that must not be sent, because this client could not count the vote and
  // its key would only get in the way of others (rule I1).
  [[nodiscard]] virtual std::optional<core::Reply> withheld(core::Node node,
                                                            const core::Request& request) const = 0;
  virtual void before_votes(core::Node node) = 0;
  virtual void after_votes(core::Node node) = 0;
  virtual void on_check(core::Node node, const core::Reading& reading) = 0;
  virtual void on_reply(core::Node node, RequestTag tag, core::Reply reply, std::string_view text) = 0;
  // Handles a hand-over message: another client released `key`, and the node gave it to a call of this
  // client. `reading` is the guard check (what the node reports about itself) that came with the message, or
  // null. Its field `sent` is not set, because the message answers no request. The message may overtake
  // replies that the node sent earlier. It may also arrive late, twice or never.
  virtual void on_hand_over(core::Node node, std::string_view key, const core::HandOverMessage& hand_over,
                            const core::Reading* reading) = 0;
  // Reports that a deployment's only node has freed a lock early, as a database with lock=session does when
  // the connection ends. If the client holds this lock, the lease is lost. `why` becomes part of the user's
  // error.
  virtual void on_lost(core::Node node, std::string_view key, Token token, std::string_view why) = 0;

  // ---- the answers to the guard's requests in NodeInterface
  // To verify(). `found` is null if the node did not answer.
  virtual void on_verified(core::Node node, const core::Verification* found) = 0;
  virtual void on_order_result(core::Node node, core::OrderResult result) = 0;
  // Precedes the result if the server lacks or forbids a command of the order. `why` names that command.
  virtual void on_order_refused(core::Node node, std::string_view why) = 0;
  // To write_voters(): the list that the node has now. It is null if the node did not answer, or refused.
  virtual void on_voters(core::Node node, const std::string* stored) = 0;
  // To read_clock(): only the times are set. It is null if the node did not answer.
  virtual void on_clock_read(core::Node node, const core::Reading* reading) = 0;
  // To prompt_replicas(). Its reading has failed if the connection ended.
  virtual void on_prompt_answer(core::Node node, const core::PromptAnswer& answer) = 0;

  // ---- questions
  // Whether tries fail, or soon will, until a silent node answers.
  [[nodiscard]] virtual bool refuses_tries() const = 0;
  // If a grant of this node is waiting for the replica proof, says why.
  [[nodiscard]] virtual std::optional<std::string> awaited_replicas(core::Node node) const = 0;

 protected:
  ~NodeEvents() = default;
};

}  // namespace redlock::client
