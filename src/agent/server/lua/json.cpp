#include "agent/server/lua/json.h"

extern "C" int luaopen_cjson(lua_State* state);  // the library itself ships no header

namespace redlock::agent {
namespace {

// A table is counted each time it is referenced, since it is also encoded each time.
void add_encoded_size(lua_State* state, int depth, std::size_t limit, std::size_t& size) {
  constexpr int kMaxDepth = 1000;           // as in CJSON
  constexpr std::size_t kPerValue = 48;     // a number, or the nulls before an element of a sparse array
  constexpr std::size_t kPerCharacter = 6;  // a Unicode escape
  size += kPerValue;
  if (lua_type(state, -1) == LUA_TSTRING) size += kPerCharacter * lua_objlen(state, -1);
  if (!lua_istable(state, -1)) return;
  if (depth == kMaxDepth) luaL_error(state, "Cannot serialise, excessive nesting");
  luaL_checkstack(state, 3, "excessive nesting");
  const int table = lua_gettop(state);
  lua_pushnil(state);
  while (size <= limit && lua_next(state, table) != 0) {
    add_encoded_size(state, depth + 1, limit, size);  // the value
    lua_pop(state, 1);
    add_encoded_size(state, depth + 1, limit, size);  // its key
  }
  lua_settop(state, table);
}

}  // namespace

bool push_cjson([[maybe_unused]] lua_State* state) {
#ifdef REDLOCK_HAS_CJSON
  lua_pushcfunction(state, &luaopen_cjson);
  lua_call(state, 0, 1);
  // By default, every cached script would keep the largest buffer that it has ever needed.
  lua_getfield(state, -1, "encode_keep_buffer");
  lua_pushboolean(state, 0);
  lua_call(state, 1, 0);
  return true;
#else
  return false;
#endif
}

std::size_t max_encoded_size(lua_State* state, std::size_t limit) {
  std::size_t size = 0;
  add_encoded_size(state, 0, limit, size);
  return size;
}

std::size_t max_decoded_size(lua_State* state, std::size_t /*limit*/) {
  // The worst case is nested arrays: 80 bytes for each pair of brackets.
  constexpr std::size_t kPerCharacter = 48;
  return kPerCharacter * lua_objlen(state, -1);
}

}  // namespace redlock::agent
