// One hash slot of a Redis Cluster as a node: what its connection and its link need beyond those of a plain
// server.
#pragma once

#include <cstdint>
#include <string_view>

#include "lock/core/guard/slot_watch.h"
#include "lock/net/redis/cluster_survey.h"
#include "lock/os/clocks.h"
#include "lock/redis/cluster/tag.h"

namespace redlock::net {

struct Slot {
  Slot(ClusterSurvey& of, std::string_view name)
      : number(core::slot_of(name)), survey(of), watch(number), tag(name) {
    survey.listen([this](const redis::ClusterView& view, core::Instant asked) {
      watch.heard(view.about(number, asked), os::read_clocks());
    });
  }
  Slot(const Slot&) = delete;
  Slot& operator=(const Slot&) = delete;

  const std::uint16_t number;
  ClusterSurvey& survey;
  core::SlotWatch watch;
  const redis::Tag tag;
};

}  // namespace redlock::net
