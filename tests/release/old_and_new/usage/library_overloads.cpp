// An application that relies on the library's operators and conversions, although it includes the other
// libraries later. It prints those that do not work.
#include <redlock/redlock.h>

#include <fmt/chrono.h>

#include <functional>
#include <iostream>
#include <nlohmann/json.hpp>
#include <optional>
#include <sstream>

template <>
struct nlohmann::adl_serializer<std::chrono::milliseconds> {
  static void to_json(json& to, std::chrono::milliseconds from) { to = from.count(); }
  static void from_json(const json& from, std::chrono::milliseconds& to) {
    to = decltype(+to)(from.get<int>());
  }
};

// Before the operator below, which would accept these too.
std::string printed_through_conversions(const redlock::Error& error) {
  std::ostringstream out;
  out << std::cref(error) << redlock::Error(error);
  return out.str();
}

std::ostream& operator<<(std::ostream& out, const std::optional<redlock::Error>& error) {
  return error ? out << *error : out;
}

int main() {
  const redlock::Error error{redlock::ErrorCode::contended, "detail", {}, {}};
  std::ostringstream printed;
  printed << error << std::optional(error) << std::cref(error);
  const tl::bad_expected_access<redlock::Error> thrown(error);
  redlock::AcquireOptions options;
  nlohmann::json(redlock::TtlOption(5)).get_to(options.ttl);

  const std::pair<const char*, bool> uses[] = {
      {"operator<<", printed.str() == error.message() + error.message() + error.message()},
      {"conversion", printed_through_conversions(error) == error.message() + error.message()},
      {"what", thrown.what() == error.message() && thrown.error().detail == "detail"},
      {"json", options.ttl.count() == 5},
      {"formatter", fmt::format("{}", options.ttl) == "5ms"}};
  for (const auto& [use, works] : uses)
    if (!works) std::cout << use << '\n';
}
