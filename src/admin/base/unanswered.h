// Makes the error for a call in which fewer than a majority of the nodes gave a usable answer.
#pragma once

#include <vector>

#include "redlock/error.h"

namespace redlock::admin {

// The error is `denied` if missing permissions are the cause: a quorum answered, but some of these nodes
// refused the credentials or the command. Otherwise the error is `no_quorum`.
Error unanswered(std::vector<NodeReport> nodes);

}  // namespace redlock::admin
