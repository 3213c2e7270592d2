// Derives the state of a lock from its keys on the nodes, without I/O.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "lock/redis/codec.h"
#include "redlock/admin.h"

namespace redlock::admin {

// ---- for Redis servers
// The number of replies from one node when a lock is inspected: to TYPE, GET and PTTL, in this order.
inline constexpr int kInspectReplies = 3;

// Sets the key's state, owner, type and time left, or its error, from the replies of one node.
void read_key(const std::vector<redis::Value>& values, NodeKey& key);

// Sets the state, owner and time left of a string key, and the holders if it is a shared lock. `ttl` is from
// PTTL.
void read_owner(NodeKey& key, const std::string& value, std::chrono::milliseconds ttl);

// ---- for any node
// Sets the holders of a shared lock, and the key's owner to all their tokens.
void set_shares(NodeKey& key, std::vector<Holder> holders);

// Returns whether the caller knows the owner of this key. `owners` are the owners that the caller saw before
// it decided to break the lock. The key of a shared lock has the tokens of all holders, and changes when a
// holder leaves. So each token of such a key is compared by itself.
bool expected_owner(const NodeKey& key, const std::vector<std::string>& owners);

// Sets the verdict, owner, time left and faults from `inspection.nodes`.
void set_verdict(Inspection& inspection);

}  // namespace redlock::admin
