// Converts answers to values of Lua, and back, by the same rules as Redis.
//
// Lua raises errors with longjmp(), and run_until() may interrupt these functions the same way. So they hold
// no local object with a destructor, and change a Reply only inside uninterrupted().
#pragma once

#include <lua.hpp>

#include "agent/server/base/names.h"

namespace redlock::agent {

// Pushes one value. `protocol` is the version that the script has chosen with redis.setresp().
void push(lua_State* state, const Reply& reply, int protocol = 2);
// Reads the value at index `place` of Lua's stack.
void read_value(lua_State* state, int place, int protocol, Reply& out);
// Reads the error value at the top of the stack. It allocates no Lua memory, so it may be called outside a
// protected call.
void read_error(lua_State* state, Reply& out);
// Keeps the strings "err" and "ok" alive in the registry, so that read_error() can use them without
// allocating. Call this once for each state, in a protected call.
void keep_field_names(lua_State* state);

}  // namespace redlock::agent
