// Builds a script from the input, and checks that compiling and running it take little CPU time. Random text
// would rarely be a slow script. So each statement passes large or awkward values to an operator, or to any
// function that the script finds in its environment, including those that are added later.
#include <time.h>

#include <chrono>
#include <iterator>
#include <string>
#include <string_view>

#include "agent/server/lua/script.h"
#include "tests/model/fuzz/check.h"
#include "tests/model/fuzz/targets.h"

namespace redlock::fuzz {
namespace {

// The inputs are given 6 ticks, which last 60 ms if CONFIG_HZ is 100. The rest is for sanitizers.
constexpr std::chrono::milliseconds kMaxScriptTime{150};
constexpr std::int64_t kSpareSteps = 60'000;

// F lists all functions, in the order of their names.
constexpr std::string_view kScriptPrelude = R"(local F, names = {}, {}
for _, library in ipairs{_G, string, table, math, redis, cjson} do
  for name, f in pairs(library) do if type(f) == 'function' then names[#names + 1] = name .. _ F[name .. _] = f end end
end
table.sort(names)
for i, name in ipairs(names) do F[i] = F[name] end
local function fill(n, f) local t = {} for i = 1, n do f(t, i) end return t end
local function spin() while true do end end
local a, b, c, d = 1, 'k', {}, spin
)";

// @ stands for a variable, and $ for a number from 0 to 255. Each takes one byte of the input.
constexpr std::string_view kScriptStatements[] = {
    "@ = select(2, pcall(F[$ % #F + 1], @))",
    "@ = select(2, pcall(F[$ % #F + 1], @, @))",
    "@ = select(2, pcall(F[$ % #F + 1], @, @, @))",
    "@ = select(2, pcall(F[$ % #F + 1], @, @, @, @))",
    "pcall(function() while true do F[$ % #F + 1](@, @) end end)",
    "pcall(function() @ = F[$ % #F + 1](@, unpack(@)) end)",
    "pcall(function() while true do local _ = @ < @ end end)",
    "pcall(function() while true do local _ = @ .. @ end end)",
    "pcall(function() while true do local _ = @ + @ end end)",
    "pcall(function() while true do local _ = #@ end end)",
    "pcall(function() while true do local _ = @[@] end end)",
    "pcall(function() for i = 1, 1e9 do @[i * 2 ^ -$] = @ end end)",
    "pcall(function() setmetatable(@, {__index = @, __lt = @, __call = @, __tostring = @, __gc = @}) end)",
    "do return @ end",
    "error(@)",
    "@ = F[$ % #F + 1]",
    "@ = spin",
    "@ = -2e9",
    "@ = 2e9",
    "@ = $",
    "@ = ({'get', 'mget', 'mset', 'del', 'zadd', 'hset', 'publish', 'k'})[$ % 8 + 1]",
    "@ = ('\\0'):rep($ * 2000)",
    "@ = ('a'):rep($ * 2000)",
    "@ = ('a'):rep($ * 1000) .. 'b'",
    "@ = ('%99.99f'):rep($ * 20)",
    "@ = ('['):rep($ * 4) .. (']'):rep($ * 4)",
    "@ = {@, @}",
    "@ = fill($ * 16, function(t, i) t[i] = @ end)",
    "@ = fill($ * 16, function(t, i) t[i] = 1e308 end)",
    // A table with a huge length, one with only empty slots, and keys with the same hash.
    "@ = fill(31, function(t, i) t[2 ^ (31 - i)] = @ end)",
    "@ = fill(2048, function(t, i) t[(i - 1) % 1024 + 1] = i <= 1024 or nil end)",
    "@ = fill($ * 4, function(t, i) t[('%04d'):format(i) .. ('.'):rep(200)] = 1 end)",
};

// Compiling these takes quadratic time.
constexpr std::string_view kRepeatedSource[] = {" or a", " and a", " or #a > 1"};

std::string slow_script(std::string_view input) {
  const auto next = [&input] {
    const std::size_t byte = input.empty() ? 0 : static_cast<unsigned char>(input.front());
    input.remove_prefix(input.empty() ? 0 : 1);
    return byte;
  };
  std::string text(kScriptPrelude);
  if (const std::size_t first = next(); first >= 250) {
    text += "a = a";
    for (std::size_t i = next() * 300; i > 0; --i)
      text += kRepeatedSource[first % std::size(kRepeatedSource)];
    text += ";\n";
  }
  while (!input.empty()) {
    for (const char c : kScriptStatements[next() % std::size(kScriptStatements)])
      text += c == '@'   ? std::string(1, "abcd"[next() % 4])
              : c == '$' ? std::to_string(next())
                         : std::string(1, c);
    text += ";\n";
  }
  return text;
}

std::chrono::nanoseconds thread_cpu_time() {
  timespec now{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec);
}

bool ends_in_time(const std::string& text) {
  const keeper::States states{
      {"k", {agent::KeyState::Kind::held, {1, 2}, std::string(4096, 'v'), agent::Millis{5000}}}};
  agent::Transaction transaction(states, 0, {});
  transaction.is_in_script = true;
  agent::Script script(text);
  std::int64_t steps = kSpareSteps;
  const auto began = thread_cpu_time();
  script.run(transaction, {}, {}, steps);
  const auto used = thread_cpu_time() - began;
  FUZZ_CHECK(!script.was_interrupted() || transaction.changes().empty());
  // Otherwise the generator has made a syntax error, and nothing was tested.
  FUZZ_CHECK(script.was_interrupted() || script.size() > text.size());
  return used < kMaxScriptTime + std::chrono::nanoseconds(50) * text.size();  // long texts are given more
}

}  // namespace

void agent_script_time(const std::uint8_t* data, std::size_t size) {
  const std::string text = slow_script(text_of(data, size).substr(0, 200));
  // A virtual machine may count a stall as CPU time. Unlike a slow script, that does not repeat.
  FUZZ_CHECK(ends_in_time(text) || ends_in_time(text) || ends_in_time(text));
}

}  // namespace redlock::fuzz
