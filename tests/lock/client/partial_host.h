// A base class for a client::Host that serves only some of the client's requests. It ignores those that concern the
// guard, holder notes and hand-over messages.
#pragma once

#include <string_view>

#include "lock/client/interface/host.h"

namespace redlock::test {

class PartialHost : public client::Host {
 public:
  void verify(core::Node /*node*/) override {}
  void read_clock(core::Node /*node*/) override {}
  void repair(core::Node /*node*/, const core::GuardOrder& /*order*/) override {}
  void trim(core::Node /*node*/, std::string_view /*key*/,
            const core::DeploymentSettings& /*ours*/) override {}
  void note_holder(core::Node /*node*/, const core::HolderNote& /*note*/) override {}
  void subscribe(core::Waiter /*waiter*/) override {}
};

}  // namespace redlock::test
