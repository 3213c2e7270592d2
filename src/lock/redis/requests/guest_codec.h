// How a guest's requests (core::GuestRequest) are sent to Redis. Each is one script with one reply.
#pragma once

#include "lock/redis/codec.h"
#include "lock/redis/requests/target.h"

namespace redlock::redis {

struct GuestCodec {
  const Script* (*script_of)(const core::GuestRequest& request);
  void (*append)(const core::GuestRequest& request, const Target& to);
  Interpreted (*read)(const Value& reply);
};

// Call this before the first such request. A process has one codec, which must never be destroyed.
void set_guest_codec(const GuestCodec& codec);
const GuestCodec& guest_codec();

}  // namespace redlock::redis
