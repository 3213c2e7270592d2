// A client::Host for tests, which want one function for all nodes instead of one link for each.
#pragma once

#include <array>
#include <cstddef>
#include <string_view>

#include "lock/client/interface/host.h"

namespace redlock::test {

class NodeHost : public client::Host {
 public:
  NodeHost() {
    for (std::size_t i = 0; i < links_.size(); ++i) {
      own_[i].host = this;
      own_[i].node = core::node_at(static_cast<int>(i));
      links_[i] = &own_[i];
    }
  }
  NodeHost(const NodeHost&) = delete;
  NodeHost& operator=(const NodeHost&) = delete;

  void subscribe(core::Waiter /*waiter*/) override {}

  // The functions of client::NodeInterface. By default, they ignore what concerns the guard and holder notes.
  virtual void send(core::Node node, client::RequestTag tag, const core::Request& request,
                    std::string_view key, core::Micros timeout_cap) = 0;
  virtual void verify(core::Node /*node*/) {}
  virtual void read_clock(core::Node /*node*/) {}
  virtual void prompt_replicas(core::Node /*node*/, const core::Prompt& /*prompt*/) {}
  virtual void carry_out(core::Node /*node*/, const core::GuardOrder& /*order*/) {}
  virtual void write_voters(core::Node /*node*/, const core::Voters::Write& /*write*/) {}
  virtual void trim(core::Node /*node*/, std::string_view /*key*/, const core::DeploymentSettings& /*ours*/) {
  }
  virtual void note_holder(core::Node /*node*/, const core::HolderNote& /*note*/) {}

 private:
  struct Forwarder final : client::NodeInterface {
    void send(const client::RequestTag& tag, const core::Request& request, std::string_view key,
              core::Micros timeout_cap) override {
      host->send(node, tag, request, key, timeout_cap);
    }
    void verify() override { host->verify(node); }
    void read_clock() override { host->read_clock(node); }
    void prompt_replicas(const core::Prompt& prompt) override { host->prompt_replicas(node, prompt); }
    void carry_out(const core::GuardOrder& order) override { host->carry_out(node, order); }
    void write_voters(const core::Voters::Write& write) override { host->write_voters(node, write); }
    void trim(std::string_view key, const core::DeploymentSettings& ours) override {
      host->trim(node, key, ours);
    }
    void note_holder(const core::HolderNote& note) override { host->note_holder(node, note); }

    NodeHost* host = nullptr;
    core::Node node{};
  };

  std::array<Forwarder, core::kMaxNodes> own_;
};

}  // namespace redlock::test
