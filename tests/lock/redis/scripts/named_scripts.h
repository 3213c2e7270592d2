// The scripts by the names of their files.
#pragma once

#include <map>
#include <string>

#include "lock/redis/guard_wire.h"
#include "lock/redis/scripts.h"

namespace redlock::redis {

inline std::map<std::string, const Script*> named_scripts() {
  return {{"count", &count_script()},
          {"enter", &enter_script()},
          {"extend", &extend_script()},
          {"extend_fenced", &extend_fenced_script()},
          {"extend_share", &extend_share_script()},
          {"join", &join_script()},
          {"keep", &keep_script()},
          {"look", &look_script()},
          {"repair", &repair_script()},
          {"raise", &raise_script()},
          {"release", &release_script()},
          {"release_batch", &release_batch_script()},
          {"remove", &remove_script()},
          {"take_over", &take_over_script()},
          {"trim", &trim_script()},
          {"value_index", &value_index_script()},
          {"value_overdue", &value_overdue_script()},
          {"value_read", &value_read_script()},
          {"value_release", &value_release_script()},
          {"value_write", &value_write_script()},
          {"voters", &voters_script()}};
}

}  // namespace redlock::redis
