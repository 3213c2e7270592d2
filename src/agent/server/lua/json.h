// Loads Lua CJSON, the library behind `cjson` in Redis' scripts, and estimates the memory that a call needs.
//
// CJSON allocates its buffers outside Lua's memory limit, and leaks them if Lua runs out of memory during a
// call. So the caller must check beforehand that the result fits.
#pragma once

#include <cstddef>
#include <lua.hpp>

namespace redlock::agent {

// Pushes the library's table. Returns false, and pushes nothing, if this build does not include CJSON.
bool push_cjson(lua_State* state);

// Upper bounds, in bytes, for converting the value on top of the stack. Counting may stop once it exceeds
// `limit`.
std::size_t max_encoded_size(lua_State* state, std::size_t limit);
std::size_t max_decoded_size(lua_State* state, std::size_t limit);

}  // namespace redlock::agent
