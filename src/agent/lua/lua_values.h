// Converts answers to values of Lua, and back, by the same rules as Redis.
//
// An error of Lua leaves these functions by longjmp(), which runs no destructor. So they keep no object that has one.
#pragma once

#include <lua.hpp>

#include "agent/base/names.h"

namespace redlock::agent {

// Pushes one value.
void push(lua_State* state, const Reply& reply);
// Reads the value at this place of the stack.
void read_value(lua_State* state, int place, Reply& out);
// The same for the value of an error. It needs no memory of Lua, so it may be called outside a protected call.
Reply read_error(lua_State* state);
// Call this once for each state, in a protected call.
void keep_field_names(lua_State* state);

}  // namespace redlock::agent
