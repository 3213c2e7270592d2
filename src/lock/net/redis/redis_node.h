// A Redis server as a node: its connection, and the subscription to its hand-over messages.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "lock/net/discovery/server_query.h"
#include "lock/net/link/node_link.h"
#include "lock/net/redis/connection.h"
#include "lock/net/redis/publisher.h"
#include "lock/net/redis/slot.h"
#include "lock/net/redis/subscription.h"
#include "lock/redis/replication/former_master.h"
#include "redlock/node_url.h"

namespace redlock::net {

class RedisNode final : public NodeLink {
 public:
  // `survey` is set if the node is a slot of that cluster.
  RedisNode(HostContext& shared, const NodeUrl& url, core::Node node, ClusterSurvey* survey);

  // Null unless the node is a slot of a cluster.
  [[nodiscard]] Slot* slot() { return slot_.get(); }
  [[nodiscard]] const redis::Tag& tag() const { return connection_.tag(); }
  [[nodiscard]] HostContext& context() { return shared_; }

  void start() override { connection_.start(); }
  void send(const client::RequestTag& tag, const core::Request& request, std::string_view key,
            core::Micros timeout_cap) override;
  void verify() override;
  void read_clock() override;
  void prompt_replicas(const core::Prompt& prompt) override;
  void carry_out(const core::GuardOrder& order) override;
  void write_voters(const core::Voters::Write& write) override;
  void trim(std::string_view key, const core::DeploymentSettings& ours) override;
  void note_holder(const core::HolderNote& note) override;
  void subscribe(core::Waiter waiter) override { subscription_.want(waiter); }
  void listen(const std::string& channel, const std::function<void(std::string_view)>& heard) override;
  void announce(std::string_view notice) override;
  // Sends commands, for administration. Their keys must have tag(). `done` is called exactly once.
  void raw(const std::string& resp, int replies, core::Micros timeout, std::function<void(RawAnswer)> done) {
    connection_.raw(resp, replies, timeout, std::move(done));
  }
  // The same for one EVAL of `script`; see RawCall::script.
  void run_script(const redis::Script& script, const std::string& eval, core::Micros timeout,
                  std::function<void(RawAnswer)> done) {
    connection_.raw(eval, 1, timeout, std::move(done), LateAnswer::dropped, &script);
  }
  void drop_needless() override { connection_.drop_needless(); }
  [[nodiscard]] std::string delay() const override;
  [[nodiscard]] core::Naming naming() const { return connection_.naming(); }
  [[nodiscard]] bool has_shown_type() const override { return connection_.has_reached_redis(); }
  [[nodiscard]] bool idle() const override;
  [[nodiscard]] bool blocks_removal() const override { return wait_ == Wait::blocks_removal; }
  [[nodiscard]] bool is_local() const override { return connection_.is_local(); }
  [[nodiscard]] std::vector<CertificateDates> certificate_chain() const {
    return connection_.certificate_chain();
  }
  void close() override;

  void check_timers() override;
  void deliver() override;
  void flush() override;

 private:
  enum class Wait : std::uint8_t { none, sent, blocks_removal };  // the WAIT of a prompt, until it times out

  void withdraw(const RequestFilter& remove) override { connection_.withdraw(remove); }
  Connection::Events connection_events();
  Subscription::Events subscription_events();

  core::Verification completed(core::Verification found);
  void on_verified(const core::Verification& found);
  void ask_former_master();
  void doubt(const core::Reading& reading);
  void look_for_mark();

  std::unique_ptr<Slot> slot_;
  core::Micros look_for_mark_at_{0};
  bool has_unsent_votes_ = false;
  Wait wait_ = Wait::none;
  bool closed_ = false;
  Subscription subscription_;
  Subscription notices_;
  std::string notice_channel_;
  Connection connection_;
  redis::FormerMaster former_master_;
  // Needs no timer of its own, since a client with leases verifies the node every second.
  ServerQuery former_master_query_{shared_, connection_.url(), [] {}};
  core::Micros ask_former_master_at_{0};
  std::unique_ptr<Publisher> publisher_;  // null until the first notice, since many agents never send one
};

}  // namespace redlock::net
