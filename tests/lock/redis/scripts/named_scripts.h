// The scripts by the names of their files.
#pragma once

#include <map>
#include <string>

#include "admin/access/take_over.h"
#include "lock/redis/scripts.h"
#include "storage/redis/value_codec.h"

namespace redlock::redis {

inline std::map<std::string, const Script*> named_scripts() {
  return {{"acquire_batch", &kAcquireBatchScript},
          {"count", &kCountScript},
          {"enter", &kEnterScript},
          {"error_list", &kErrorListScript},
          {"extend", &kExtendScript},
          {"extend_batch", &kExtendBatchScript},
          {"extend_fenced", &kExtendFencedScript},
          {"extend_share", &kExtendShareScript},
          {"join", &kJoinScript},
          {"join_batch", &kJoinBatchScript},
          {"keep", &kKeepScript},
          {"look", &kLookScript},
          {"order", &kOrderScript},
          {"raise", &kRaiseScript},
          {"release", &kReleaseScript},
          {"release_batch", &kReleaseBatchScript},
          {"release_share", &kReleaseShareScript},
          {"release_share_batch", &kReleaseShareBatchScript},
          {"remove", &kRemoveScript},
          {"remove_batch", &kRemoveBatchScript},
          {"take_over", &kTakeOverScript},
          {"trim", &kTrimScript},
          {"value_lengthen", &kValueLengthenScript},
          {"value_read", &kValueReadScript},
          {"value_release", &kValueReleaseScript},
          {"value_write", &kValueWriteScript},
          {"voters", &kVotersScript}};
}

}  // namespace redlock::redis
