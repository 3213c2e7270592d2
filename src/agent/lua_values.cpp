#include "agent/lua_values.h"

#include <cmath>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

namespace redlock::agent {
namespace {

constexpr int kDeepest = 20;  // tables within tables
// A table may hold the same large text or table many times.
constexpr std::size_t kMostBytes = 2U << 20U;

void push_field(lua_State* state, const char* name, const std::string& text) {
  lua_createtable(state, 0, 1);
  lua_pushlstring(state, text.data(), text.size());
  lua_setfield(state, -2, name);
}

std::optional<std::string> field(lua_State* state, int place, const char* name) {
  lua_pushstring(state, name);
  lua_rawget(state, place);
  std::optional<std::string> found;
  if (lua_type(state, -1) == LUA_TSTRING) {
    std::size_t size = 0;
    const char* const text = lua_tolstring(state, -1, &size);
    found.emplace(text, size);
  }
  lua_pop(state, 1);
  return found;
}

Reply read(lua_State* state, int place, int depth, std::size_t& bytes) {
  bytes += sizeof(Reply);
  switch (lua_type(state, place)) {
    case LUA_TSTRING: {
      std::size_t size = 0;
      const char* const text = lua_tolstring(state, place, &size);
      bytes += size;
      return Reply::bulk(std::string(text, size));
    }
    case LUA_TNUMBER: {
      const double value = lua_tonumber(state, place);
      constexpr double kLimit = 9.2e18;
      return Reply::integer(std::abs(value) < kLimit ? static_cast<std::int64_t>(value) : 0);
    }
    case LUA_TBOOLEAN:
      return lua_toboolean(state, place) != 0 ? Reply::integer(1) : Reply::nil();
    case LUA_TTABLE:
      break;
    default:
      return Reply::nil();
  }
  for (const bool is_error : {true, false})
    if (auto text = field(state, place, is_error ? "err" : "ok")) {
      bytes += text->size();
      return is_error ? Reply::error(std::move(*text)) : Reply::status(std::move(*text));
    }
  if (depth == kDeepest || lua_checkstack(state, 4) == 0)
    return Reply::error("ERR the script's answer is too deep");
  Reply array = Reply::array({});
  for (int i = 1;; ++i) {
    lua_rawgeti(state, place, i);
    const bool is_end = lua_isnil(state, -1) || bytes > kMostBytes;
    if (!is_end) array.parts.push_back(read(state, lua_gettop(state), depth + 1, bytes));
    lua_pop(state, 1);
    if (is_end) return array;
  }
}

}  // namespace

void push(lua_State* state, const Reply& reply) {
  luaL_checkstack(state, 4, "an answer is too deep");
  switch (reply.kind) {
    case Reply::Kind::nil:
    case Reply::Kind::nil_array:
      return lua_pushboolean(state, 0);
    case Reply::Kind::integer:
      return lua_pushnumber(state, static_cast<double>(reply.number));
    case Reply::Kind::bulk:
      return lua_pushlstring(state, reply.text.data(), reply.text.size());
    case Reply::Kind::status:
      return push_field(state, "ok", reply.text);
    case Reply::Kind::error:
      return push_field(state, "err", reply.text);
    case Reply::Kind::array:
    case Reply::Kind::map:
    case Reply::Kind::push:
      break;
  }
  lua_createtable(state, static_cast<int>(reply.parts.size()), 0);
  for (std::size_t i = 0; i < reply.parts.size(); ++i) {
    push(state, reply.parts[i]);
    lua_rawseti(state, -2, static_cast<int>(i) + 1);
  }
}

Reply read_value(lua_State* state, int place) {
  std::size_t bytes = 0;
  Reply reply = read(state, place, 0, bytes);
  return bytes > kMostBytes ? Reply::error("ERR the script's answer is too large") : reply;
}

}  // namespace redlock::agent
