#include "agent/server/lua/lua_values.h"

#include <cmath>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "agent/server/lua/cpu_ticks.h"

namespace redlock::agent {
namespace {

constexpr int kMaxDepth = 20;  // tables within tables
// The limit for a converted reply. Lua's memory limit does not bound it, since a table may refer to the same
// large string or table many times.
constexpr std::size_t kMaxBytes = 2U << 20U;

void push_field(lua_State* state, const char* name, const std::string& text) {
  lua_createtable(state, 0, 1);
  lua_pushlstring(state, text.data(), text.size());
  lua_setfield(state, -2, name);
}

// The text is valid as long as the table exists.
std::optional<std::string_view> field(lua_State* state, int place, const char* name) {
  lua_pushstring(state, name);
  lua_rawget(state, place);
  std::optional<std::string_view> found;
  if (lua_type(state, -1) == LUA_TSTRING) {
    std::size_t size = 0;
    const char* const text = lua_tolstring(state, -1, &size);
    found.emplace(text, size);
  }
  lua_pop(state, 1);
  return found;
}

// A reply without parts. Its text belongs to Lua.
struct Single {
  Reply::Kind kind = Reply::Kind::nil;
  std::int64_t number = 0;
  std::string_view text{};
};

void assign(Reply& out, Single single) {
  uninterrupted([&] { out = {single.kind, single.number, std::string(single.text)}; });
}

// Returns nothing for a table that is a list.
std::optional<Single> read_single(lua_State* state, int place) {
  using Kind = Reply::Kind;
  switch (lua_type(state, place)) {
    case LUA_TSTRING: {
      std::size_t size = 0;
      const char* const text = lua_tolstring(state, place, &size);
      return Single{Kind::bulk, 0, {text, size}};
    }
    case LUA_TNUMBER: {
      const double value = lua_tonumber(state, place);
      constexpr double kLimit = 9.2e18;
      return Single{Kind::integer, std::abs(value) < kLimit ? static_cast<std::int64_t>(value) : 0};
    }
    case LUA_TBOOLEAN:
      return lua_toboolean(state, place) != 0 ? Single{Kind::integer, 1} : Single{};
    case LUA_TTABLE:
      if (const auto text = field(state, place, "err")) return Single{Kind::error, 0, *text};
      if (const auto text = field(state, place, "ok")) return Single{Kind::status, 0, *text};
      return std::nullopt;
    default:
      return Single{};
  }
}

void read(lua_State* state, int place, int depth, std::size_t& bytes, Reply& out) {
  bytes += sizeof(Reply);
  if (const auto single = read_single(state, place)) {
    bytes += single->text.size();
    return assign(out, *single);
  }
  if (depth == kMaxDepth || lua_checkstack(state, 4) == 0)
    return assign(out, {Reply::Kind::error, 0, "ERR the script's reply is nested too deeply"});
  assign(out, {Reply::Kind::array});
  for (int i = 1;; ++i) {
    lua_rawgeti(state, place, i);
    const bool is_end = lua_isnil(state, -1) || bytes > kMaxBytes;
    if (!is_end) {
      uninterrupted([&] { out.parts.emplace_back(); });
      read(state, lua_gettop(state), depth + 1, bytes, out.parts.back());
    }
    lua_pop(state, 1);
    if (is_end) return;
  }
}

}  // namespace

void push(lua_State* state, const Reply& reply) {
  luaL_checkstack(state, 4, "a reply is nested too deeply");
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
    case Reply::Kind::several:
      break;
  }
  lua_createtable(state, static_cast<int>(reply.parts.size()), 0);
  for (std::size_t i = 0; i < reply.parts.size(); ++i) {
    push(state, reply.parts[i]);
    lua_rawseti(state, -2, static_cast<int>(i) + 1);
  }
}

void read_value(lua_State* state, int place, Reply& out) {
  std::size_t bytes = 0;
  read(state, place, 0, bytes, out);
  if (bytes > kMaxBytes) assign(out, {Reply::Kind::error, 0, "ERR the script's reply is too large"});
}

void read_error(lua_State* state, Reply& out) {
  lua_gc(state, LUA_GCSTOP, 0);  // even a step of the collector may allocate
  assign(out, read_single(state, lua_gettop(state)).value_or(Single{}));
  lua_gc(state, LUA_GCRESTART, 0);
}

void keep_field_names(lua_State* state) {
  for (const char* name : {"err", "ok"}) {
    lua_pushboolean(state, 1);
    lua_setfield(state, LUA_REGISTRYINDEX, name);
  }
}

}  // namespace redlock::agent
