// A client::Host that connects the client to nodes in memory, which grant every request. Client, pipelines
// and codec are the real ones; two strings per node replace the network. The host itself costs next to
// nothing, so the counters show the cost of the library.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lock/client/client.h"
#include "lock/net/redis/pipeline.h"
#include "lock/redis/codec.h"
#include "tests/lock/client/node_host.h"

namespace redlock::cost {

class Loopback final : public test::NodeHost {
 public:
  Loopback(int nodes, bool guarded);

  [[nodiscard]] client::Client& client() { return *client_; }
  // Runs until there is nothing left to send or deliver.
  void run();
  // How many replies the nodes have sent. That is one for each command.
  [[nodiscard]] std::int64_t commands() const { return commands_; }
  // Moves the clocks, and wakes the client if its timer is due.
  void pass(core::Micros time);

  [[nodiscard]] core::Instant now() override;
  [[nodiscard]] core::Micros wall() override;
  void send(core::Node node, client::RequestTag tag, const core::Request& request, std::string_view key,
            core::Micros timeout_cap) override;
  void verify(core::Node node) override { unverified_.push_back(node); }
  void read_clock(core::Node node) override { unverified_.push_back(node); }
  void wake_at(std::optional<core::Instant> at) override { wake_ = at; }
  void wake_at_iteration_end() override { turn_end_ = true; }
  [[nodiscard]] client::Random random() override { return {{1, ++tokens_}, 0}; }

 private:
  struct Peer {
    std::unique_ptr<net::Pipeline> pipeline;
    redis::Decoder decoder;
    std::string answers;
    std::size_t extensions = 0;  // in the current batch
    bool asked_for_votes = false;
    std::string mark, info;  // the replies to the commands of a check, except TIME
  };

  void verify_now(core::Node node);
  void flush(Peer& peer);

  bool guarded_;
  std::string time_;  // the reply to TIME; all nodes use it until the clocks move
  core::Micros time_at_{0};
  redis::Encoder encoder_;
  std::vector<Peer> peers_;
  std::unique_ptr<client::Client> client_;
  std::vector<core::Node> unverified_, verifying_;
  std::optional<core::Instant> wake_;
  bool turn_end_ = false;
  std::uint64_t tokens_ = 0;
  std::int64_t commands_ = 0;
};

}  // namespace redlock::cost
