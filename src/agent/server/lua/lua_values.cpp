#include "agent/server/lua/lua_values.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <span>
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

// Pushes a field of the table at `place`, but only if it has this type.
bool push_if(lua_State* state, int place, const char* name, int type) {
  lua_pushstring(state, name);
  lua_rawget(state, place);
  if (lua_type(state, -1) == type) return true;
  lua_pop(state, 1);
  return false;
}

// As in Redis, the text ends at the first zero byte. It is valid as long as the table exists.
std::optional<std::string_view> field(lua_State* state, int place, const char* name) {
  if (!push_if(state, place, name, LUA_TSTRING)) return std::nullopt;
  const std::string_view found = lua_tostring(state, -1);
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

// Returns nothing for a table that is neither a status nor an error.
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
      constexpr double kLimit = 0x1p63;
      if (value >= -kLimit && value < kLimit) return Single{Kind::integer, static_cast<std::int64_t>(value)};
      return Single{Kind::error, 0, "ERR the script returned a number that does not fit into 64 bits"};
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

struct Reader {
  lua_State* state;
  int protocol;
  std::size_t bytes = 0;

  void read(int place, int depth, Reply& out) {
    bytes += sizeof(Reply);
    if (protocol == 3 && lua_isboolean(state, place))
      return assign(out, {Reply::Kind::boolean, lua_toboolean(state, place)});
    if (const auto single = read_single(state, place)) {
      bytes += single->text.size();
      return assign(out, *single);
    }
    if (depth == kMaxDepth || lua_checkstack(state, 5) == 0)
      return assign(out, {Reply::Kind::error, 0, "ERR the script's reply is nested too deeply"});
    const int top = lua_gettop(state);
    read_table(place, depth, out);
    lua_settop(state, top);
  }

  // May leave values on the stack.
  void read_table(int place, int depth, Reply& out) {
    const int next = lua_gettop(state) + 1;
    const auto add = [&](int part) {
      uninterrupted([&] { out.parts.emplace_back(); });
      read(part, depth + 1, out.parts.back());
    };
    if (push_if(state, place, "double", LUA_TNUMBER))
      return uninterrupted([&] { out = Reply::real(lua_tonumber(state, next)); });
    if (push_if(state, place, "big_number", LUA_TSTRING) || push_if(state, place, "set", LUA_TTABLE) ||
        push_if(state, place, "verbatim_string", LUA_TTABLE))
      return assign(out, {Reply::Kind::error, 0,
                          "ERR redlock agent cannot return a set, big_number or verbatim_string; return an "
                          "array or a string"});
    if (push_if(state, place, "map", LUA_TTABLE)) {
      assign(out, {Reply::Kind::map});
      for (lua_pushnil(state); bytes <= kMaxBytes && lua_next(state, next) != 0; lua_pop(state, 1)) {
        add(next + 1);
        add(next + 2);
      }
      return;
    }
    assign(out, {Reply::Kind::array});
    for (int i = 1; bytes <= kMaxBytes; ++i) {
      lua_rawgeti(state, place, i);
      if (lua_isnil(state, next)) return;
      add(next);
      lua_pop(state, 1);
    }
  }
};

void push_array(lua_State* state, std::span<const Reply> parts, int protocol) {
  lua_createtable(state, static_cast<int>(parts.size()), 0);
  for (std::size_t i = 0; i < parts.size(); ++i) {
    push(state, parts[i], protocol);
    lua_rawseti(state, -2, static_cast<int>(i) + 1);
  }
}

// Returns false if RESP3 has no special form for this reply.
bool push_resp3(lua_State* state, const Reply& reply) {
  switch (reply.kind) {
    case Reply::Kind::nil:
    case Reply::Kind::nil_array:
      lua_pushnil(state);
      return true;
    case Reply::Kind::real:
      lua_newtable(state);
      lua_pushnumber(state, std::strtod(reply.text.c_str(), nullptr));
      lua_setfield(state, -2, "double");
      return true;
    case Reply::Kind::map:
      lua_newtable(state);
      lua_newtable(state);
      for (std::size_t i = 0; i < reply.parts.size(); ++i) {
        push(state, reply.parts[i], 3);
        if (i % 2 == 1) lua_rawset(state, -3);
      }
      lua_setfield(state, -2, "map");
      return true;
    case Reply::Kind::pairs:
      lua_newtable(state);
      for (std::size_t i = 0; i < reply.parts.size() / 2; ++i) {
        push_array(state, std::span(reply.parts).subspan(2 * i, 2), 3);
        lua_rawseti(state, -2, static_cast<int>(i) + 1);
      }
      return true;
    default:
      return false;
  }
}

}  // namespace

void push(lua_State* state, const Reply& reply, int protocol) {
  luaL_checkstack(state, 4, "a reply is nested too deeply");
  if (protocol == 3 && push_resp3(state, reply)) return;
  switch (reply.kind) {
    case Reply::Kind::nil:
    case Reply::Kind::nil_array:
      return lua_pushboolean(state, 0);
    case Reply::Kind::boolean:
    case Reply::Kind::integer:
      return lua_pushnumber(state, static_cast<double>(reply.number));
    case Reply::Kind::real:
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
    case Reply::Kind::pairs:
      return push_array(state, reply.parts, protocol);
  }
}

void read_value(lua_State* state, int place, int protocol, Reply& out) {
  Reader reader{state, protocol};
  reader.read(place, 0, out);
  if (reader.bytes > kMaxBytes) assign(out, {Reply::Kind::error, 0, "ERR the script's reply is too large"});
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
