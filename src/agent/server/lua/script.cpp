// Lua raises errors with longjmp(), which runs no destructors. So the functions that Lua calls keep their C++
// objects in the struct Input, not in local variables.
#include "agent/server/lua/script.h"

#include <time.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <initializer_list>
#include <lua.hpp>
#include <string_view>
#include <utility>

#include "agent/server/base/digest.h"
#include "agent/server/lua/json.h"
#include "agent/server/lua/lua_values.h"

namespace redlock::agent {

// The state of Lua's allocator, which enforces Script::kMaxBytes. Freeing and shrinking never hit that limit.
struct ScriptMemory {
  std::size_t used = 0;
  std::size_t allocated = 0;  // in this run

  static void* allocate(void* self, void* block, std::size_t old_size, std::size_t size) {
    auto& [used, allocated] = *static_cast<ScriptMemory*>(self);
    if (size > old_size && used + (size - old_size) > Script::kMaxBytes) return nullptr;
    if (size > old_size) allocated += size - old_size;
    if (size == 0) {
      std::free(block);
      used -= old_size;
      return nullptr;
    }
    void* const moved = std::realloc(block, size);
    if (moved != nullptr) used = used - old_size + size;
    return moved;
  }
};

namespace {

using std::chrono::microseconds;

// Names in the registry of a state.
constexpr const char* kInput = "input";
constexpr const char* kScript = "script";
constexpr int kStepsBetweenChecks = 20;
constexpr std::size_t kBytesOfAStep = 32;
constexpr std::size_t kStepsOfACommand = 40;
constexpr std::size_t kStepsOfARun = 20'000;
constexpr std::size_t kStepsOfAnArgument = 400;
// A single instruction can be slow, such as a comparison of large strings. So CPU time is limited too: this
// much of it counts as one step, which is far more than a normal step takes.
constexpr std::chrono::nanoseconds kTimeOfAStep{400};
// What a script may keep between runs, in global variables or as garbage.
constexpr std::size_t kMaxKept = 128U << 10U;

microseconds cpu_time() {
  timespec now{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return std::chrono::duration_cast<microseconds>(std::chrono::seconds(now.tv_sec) +
                                                  std::chrono::nanoseconds(now.tv_nsec));
}

struct Input {
  Transaction& transaction;
  std::span<const std::string> keys;
  std::span<const std::string> arguments;
  const Script::Filter& filter;
  const ScriptMemory& memory;
  std::int64_t max_steps = 0;
  std::size_t steps = 0;
  microseconds began = cpu_time();
  microseconds used{0};
  Reply reply{};
  Arguments command{};  // the one that the script calls
  Reply answer{};       // what a function returns to the script

  [[nodiscard]] std::int64_t all_steps() const {
    return std::max<std::int64_t>(static_cast<std::int64_t>(steps + memory.allocated / kBytesOfAStep),
                                  used / kTimeOfAStep);
  }
};

Input& input_of(lua_State* state) {
  lua_getfield(state, LUA_REGISTRYINDEX, kInput);
  auto& input = *static_cast<Input*>(lua_touserdata(state, -1));
  lua_pop(state, 1);
  return input;
}

// Returns this argument of a function. Raises an error if it is no string.
std::string_view text_argument(lua_State* state, int number) {
  std::size_t size = 0;
  const char* const text = luaL_checklstring(state, number, &size);
  return {text, size};
}

// Counts work on this many bytes in C, where Lua counts no steps.
void charge(lua_State* state, Input& input, std::size_t bytes) {
  input.steps += 1 + bytes / kBytesOfAStep;
  if (input.all_steps() > input.max_steps) luaL_error(state, Script::kTooLong);
}

void read_command(lua_State* state, Input& input) {
  input.command.clear();
  for (int i = 1; i <= lua_gettop(state); ++i) {
    std::size_t size = 0;
    // Lua itself would round a number to 14 digits, and a fencing token has 16.
    if (lua_type(state, i) == LUA_TNUMBER) {
      std::array<char, 32> digits{};
      std::snprintf(digits.data(), digits.size(), "%.17g", lua_tonumber(state, i));
      lua_pushstring(state, digits.data());
      lua_replace(state, i);
    }
    const char* const text = lua_tolstring(state, i, &size);
    if (text == nullptr) luaL_error(state, "ERR Lua redis lib command arguments must be strings or integers");
    charge(state, input, size);
    input.command.emplace_back(text, size);
  }
  if (input.command.empty())
    luaL_error(state, "ERR Please specify at least one argument for this redis lib call");
}

const Reply& execute(lua_State* state) {
  Input& input = input_of(state);
  read_command(state, input);
  const auto refusal = input.filter ? input.filter(input.command) : std::nullopt;
  input.answer = refusal ? input.transaction.fail(*refusal) : input.transaction.execute(input.command);
  input.steps += kStepsOfACommand * std::max<std::size_t>(keeper::keys_of(input.command).size(), 1) +
                 input.answer.text.size() / kBytesOfAStep;
  return input.answer;
}

int call(lua_State* state) {
  const Reply& reply = execute(state);
  push(state, reply);
  return reply.is_error() ? lua_error(state) : 1;
}

int protected_call(lua_State* state) {
  push(state, execute(state));
  return 1;
}

template <Reply (*Make)(std::string)>
int reply_table(lua_State* state) {
  const std::string_view text = text_argument(state, 1);
  Reply& answer = input_of(state).answer;
  answer = Make(std::string(text));
  push(state, answer);
  return 1;
}

int sha1hex(lua_State* state) {
  if (lua_gettop(state) != 1) luaL_error(state, "ERR wrong number of arguments");
  std::size_t size = 0;
  const char* const text = lua_tolstring(state, 1, &size);
  Input& input = input_of(state);
  charge(state, input, size);
  input.answer = Reply::bulk(digest(text == nullptr ? "" : std::string(text, size), EVP_sha1()));
  push(state, input.answer);
  return 1;
}

// Calls the function of CJSON that is its upvalue, within the script's limits.
template <std::size_t (*MaxSize)(lua_State*, std::size_t)>
int convert_json(lua_State* state) {
  constexpr std::size_t kLimit = Script::kMaxBytes * 3 / 4;  // Lua's stack and string table may grow, too
  luaL_argcheck(state, lua_gettop(state) == 1, 1, "expected 1 argument");
  Input& input = input_of(state);
  const std::size_t size = MaxSize(state, kLimit);
  charge(state, input, std::min(size, kLimit));
  if (input.memory.used + size > kLimit) luaL_error(state, "ERR the value is too large for cjson");
  lua_pushvalue(state, lua_upvalueindex(1));
  lua_insert(state, 1);
  lua_call(state, 1, 1);
  return 1;
}

// Leaves out the functions that configure CJSON, since they could lift the limits.
void open_json(lua_State* state) {
  if (!push_cjson(state)) return;
  lua_newtable(state);
  for (const auto& [name, convert] : {std::pair{"encode", &convert_json<max_encoded_size>},
                                      std::pair{"decode", &convert_json<max_decoded_size>}}) {
    lua_getfield(state, -2, name);
    lua_pushcclosure(state, convert, 1);
    lua_setfield(state, -2, name);
  }
  lua_getfield(state, -2, "null");
  lua_setfield(state, -2, "null");
  lua_setglobal(state, "cjson");
  lua_pop(state, 1);
}

int do_nothing(lua_State* /*state*/) {
  return 0;
}

int say_yes(lua_State* state) {
  lua_pushboolean(state, 1);
  return 1;
}

// Replaces string.rep. The original can run for seconds in C, where no steps are counted.
int repeat(lua_State* state) {
  const std::string_view text = text_argument(state, 1);
  const auto times = static_cast<std::size_t>(std::max<lua_Integer>(luaL_checkinteger(state, 2), 0));
  if (times > Script::kMaxBytes || text.size() * times > Script::kMaxBytes / 8)
    luaL_error(state, "ERR the string is too long");
  std::string& repeated = input_of(state).answer.text;
  repeated.clear();
  for (std::size_t i = 0; !text.empty() && i < times; ++i) repeated.append(text);
  lua_pushlstring(state, repeated.data(), repeated.size());
  return 1;
}

// Replaces string.find, and refuses patterns. Matching a pattern can run for hours in C, where no steps are
// counted.
int find_plain(lua_State* state) {
  const std::string_view whole = text_argument(state, 1);
  const std::string_view wanted = text_argument(state, 2);
  if (lua_toboolean(state, 4) == 0 && wanted.find_first_of("^$*+?.([%-") != std::string_view::npos)
    luaL_error(state, "ERR redlock agent does not support Lua patterns");
  const auto begin = static_cast<std::size_t>(std::max<lua_Integer>(luaL_optinteger(state, 3, 1), 1) - 1);
  const auto found = whole.find(wanted, begin);
  if (found == std::string_view::npos) return 0;
  lua_pushinteger(state, static_cast<lua_Integer>(found) + 1);
  lua_pushinteger(state, static_cast<lua_Integer>(found + wanted.size()));
  return 2;
}

void set_functions(lua_State* state, std::initializer_list<std::pair<const char*, lua_CFunction>> functions) {
  for (const auto& [name, function] : functions) {
    lua_pushcfunction(state, function);
    lua_setfield(state, -2, name);
  }
}

void remove_fields(lua_State* state, int table, std::initializer_list<const char*> names) {
  for (const char* name : names) {
    lua_pushnil(state);
    lua_setfield(state, table, name);
  }
}

int open_libraries(lua_State* state) {
  keep_field_names(state);
  for (const auto& [name, open] :
       {std::pair{"", &luaopen_base}, std::pair{LUA_TABLIBNAME, &luaopen_table},
        std::pair{LUA_STRLIBNAME, &luaopen_string}, std::pair{LUA_MATHLIBNAME, &luaopen_math}}) {
    lua_pushcfunction(state, open);
    lua_pushstring(state, name);
    lua_call(state, 1, 0);
  }
  remove_fields(state, LUA_GLOBALSINDEX,
                {"dofile", "loadfile", "load", "loadstring", "print", "collectgarbage", "newproxy", "getfenv",
                 "setfenv", "coroutine"});
  lua_getglobal(state, LUA_STRLIBNAME);
  remove_fields(state, lua_gettop(state), {"dump", "match", "gmatch", "gsub", "gfind"});
  set_functions(state, {{"rep", &repeat}, {"find", &find_plain}});
  lua_pop(state, 1);

  lua_newtable(state);
  set_functions(state, {{"call", &call},
                        {"pcall", &protected_call},
                        {"error_reply", &reply_table<&Reply::error>},
                        {"status_reply", &reply_table<&Reply::status>},
                        {"sha1hex", &sha1hex},
                        {"log", &do_nothing},
                        {"setresp", &do_nothing},
                        {"set_repl", &do_nothing},
                        {"replicate_commands", &say_yes}});
  for (const auto& [name, level] : {std::pair{"LOG_DEBUG", 0}, std::pair{"LOG_VERBOSE", 1},
                                    std::pair{"LOG_NOTICE", 2}, std::pair{"LOG_WARNING", 3}}) {
    lua_pushinteger(state, level);
    lua_setfield(state, -2, name);
  }
  lua_pushvalue(state, -1);
  lua_setglobal(state, "redis");
  lua_setglobal(state, "server");  // Valkey's name for it
  open_json(state);
  return 0;
}

void push_list(lua_State* state, std::span<const std::string> texts) {
  lua_createtable(state, static_cast<int>(texts.size()), 0);
  for (std::size_t i = 0; i < texts.size(); ++i) {
    lua_pushlstring(state, texts[i].data(), texts[i].size());
    lua_rawseti(state, -2, static_cast<int>(i) + 1);
  }
}

// Lua calls this every few steps. A script could catch the error and go on, so once the limit is reached,
// every further instruction fails.
void check_steps(lua_State* state, lua_Debug* /*unused*/) {
  Input& input = input_of(state);
  input.steps += kStepsBetweenChecks;
  input.used = cpu_time() - input.began;
  if (input.all_steps() <= input.max_steps) return;
  lua_sethook(state, &check_steps, LUA_MASKCOUNT, 1);
  luaL_error(state, Script::kTooLong);
}

// Runs the script inside lua_cpcall(). The only argument is a pointer to the Input; the compiled script is in
// the registry.
int run_protected(lua_State* state) {
  auto& input = *static_cast<Input*>(lua_touserdata(state, 1));
  lua_pushlightuserdata(state, &input);
  lua_setfield(state, LUA_REGISTRYINDEX, kInput);
  lua_sethook(state, &check_steps, LUA_MASKCOUNT, kStepsBetweenChecks);
  push_list(state, input.keys);
  lua_setglobal(state, "KEYS");
  push_list(state, input.arguments);
  lua_setglobal(state, "ARGV");
  lua_getfield(state, LUA_REGISTRYINDEX, kScript);
  lua_call(state, 0, 1);
  read_value(state, lua_gettop(state), input.reply);
  return 0;
}

// Returns the message of the error on top of the stack, which is a string, or a table that redis.call() has
// raised.
std::string error_text(lua_State* state) {
  const Reply error = read_error(state);
  if (error.is_error()) return error.text;
  const auto code = error.text.find("ERR ");
  return code == std::string::npos ? "ERR Error running script: " + error.text : error.text.substr(code);
}

}  // namespace

void Script::Close::operator()(lua_State* state) const {
  lua_close(state);
}

Script::Script(std::string text) : text_(std::move(text)), memory_(std::make_unique<ScriptMemory>()) {}
Script::~Script() = default;

std::optional<std::string> Script::load() {
  state_.reset();
  state_.reset(lua_newstate(&ScriptMemory::allocate, memory_.get()));
  lua_State* const state = state_.get();
  if (state == nullptr || lua_cpcall(state, &open_libraries, nullptr) != 0)
    return "ERR not enough memory for the script";
  // Redis 7 allows a first line such as "#!lua".
  const auto begin = text_.starts_with("#!") ? std::min(text_.find('\n'), text_.size()) : 0;
  // Refuse precompiled bytecode, which could escape from the sandbox.
  if (text_.compare(begin, 1, LUA_SIGNATURE, 1) == 0) return "ERR Lua bytecode is not supported";
  if (luaL_loadbuffer(state, text_.data() + begin, text_.size() - begin, "@user_script") != 0)
    return "ERR Error compiling script: " + error_text(state);
  lua_setfield(state, LUA_REGISTRYINDEX, kScript);
  size_ = memory_->used + text_.size();
  return std::nullopt;
}

expected<std::unique_ptr<Script>, std::string> Script::compile(const std::string& text) {
  std::unique_ptr<Script> script(new Script(text));
  if (auto error = script->load()) return unexpected<std::string>(std::move(*error));
  return script;
}

Reply Script::run(Transaction& transaction, std::span<const std::string> keys,
                  std::span<const std::string> arguments, std::int64_t& spare, const Filter& filter) {
  if (!state_) return Reply::error("ERR not enough memory for the script");
  lua_State* const state = state_.get();
  memory_->allocated = 0;
  std::size_t own = kStepsOfARun + (keys.size() + arguments.size()) * kStepsOfAnArgument;
  for (const std::string& argument : arguments) own += argument.size() * 8 / kBytesOfAStep;
  const std::int64_t granted = std::min(static_cast<std::int64_t>(own), kMaxSteps);
  Input input{transaction, keys,     arguments,
              filter,      *memory_, std::clamp(granted + spare, granted, kMaxSteps)};
  const int status = lua_cpcall(state, &run_protected, &input);
  lua_sethook(state, nullptr, 0, 0);
  if (status != 0) input.reply = Reply::error(error_text(state));
  if (status != 0 && input.all_steps() > input.max_steps) input.reply = transaction.fail(kTooLong);
  lua_settop(state, 0);
  spare -= std::max<std::int64_t>(input.all_steps() - granted, 0);
  // What one run leaves behind must not take memory from the next, which may be another client's.
  if (memory_->used > size_ * 2 + kMaxKept && load()) state_.reset();
  return std::move(input.reply);
}

}  // namespace redlock::agent
