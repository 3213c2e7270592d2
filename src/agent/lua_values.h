// Converts answers to values of Lua, and back, by the same rules as Redis.
#pragma once

#include <lua.hpp>

#include "agent/names.h"

namespace redlock::agent {

// Pushes one value.
void push(lua_State* state, const Reply& reply);
// Reads the value at this place of the stack.
Reply read_value(lua_State* state, int place);

}  // namespace redlock::agent
