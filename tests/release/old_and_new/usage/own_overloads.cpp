// An application with its own code for the library's types, in each usual form. It prints the forms that the
// library has replaced. -DOWN_CLASS selects the other form of a specialization.
#include <redlock/redlock.h>

#include <fmt/chrono.h>

#include <iostream>
#include <nlohmann/json.hpp>
#include <sstream>

#ifdef OWN_CLASS
template <>
class tl::bad_expected_access<redlock::Error> : public std::exception {
 public:
  explicit bad_expected_access(const redlock::Error&) {}
  [[nodiscard]] const char* what() const noexcept override { return "own"; }
};
template <std::derived_from<redlock::TtlOption> Ttl, class Char>
struct fmt::formatter<Ttl, Char> : fmt::formatter<fmt::string_view> {
#else
template <>
const char* tl::bad_expected_access<redlock::Error>::what() const noexcept {
  return "own";
}
template <class Char>
struct fmt::formatter<redlock::TtlOption, Char> : fmt::formatter<fmt::string_view> {
#endif
  auto format(const redlock::TtlOption&, auto& context) const {
    return fmt::format_to(context.out(), "own");
  }
};

// The library's own conversions exist only if there is one for milliseconds.
template <>
struct nlohmann::adl_serializer<std::chrono::milliseconds> {
  static void to_json(json& to, std::chrono::milliseconds from) { to = from.count(); }
  static void from_json(const json& from, std::chrono::milliseconds& to) {
    to = decltype(+to)(from.get<int>());
  }
};

namespace redlock {
template <class Json, std::derived_from<TtlOption> Ttl>
void to_json(Json& to, const Ttl&) {
  to = "own";
}
template <class Json, std::derived_from<TtlOption> Ttl>
void from_json(const Json&, Ttl& to) {
  to = std::chrono::milliseconds(1);
}
}  // namespace redlock

// Unqualified lookup finds only the operator of the namespace in which this stands.
#define PRINT_ERROR()                 \
  bool is_own() {                     \
    const redlock::Error error;       \
    std::ostringstream out;           \
    out << error << redlock::Error{}; \
    return out.str() == "ownown";     \
  }

namespace plain {
std::ostream& operator<<(std::ostream& out, const redlock::Error&) {
  return out.write("own", 3);
}
PRINT_ERROR()
}  // namespace plain

namespace any_stream {
template <class Stream>
std::ostream& operator<<(Stream& out, const redlock::Error&) {
  return out.write("own", 3);
}
PRINT_ERROR()
}  // namespace any_stream

namespace any_character {
template <class Char, class Traits>
auto& operator<<(std::basic_ostream<Char, Traits>& out, const redlock::Error&) {
  return out.write("own", 3);
}
PRINT_ERROR()
}  // namespace any_character

namespace any_error {
template <class Error, class = decltype(&Error::message)>
std::ostream& operator<<(std::ostream& out, const Error&) {
  return out.write("own", 3);
}
PRINT_ERROR()
}  // namespace any_error

// As in 0.5.0, which had no operator, this one prints a temporary Error. So it must not print one itself.
namespace wrapper {
struct Status {
  Status(redlock::Error from) : error(std::move(from)) {}
  redlock::Error error;
};
std::ostream& operator<<(std::ostream& out, const Status& status) {
  return out << "own" << status.error.message();
}
bool is_own() {
  std::ostringstream out;
  out << redlock::Error{};
  return out.str() == "own" + redlock::Error{}.message();
}
}  // namespace wrapper

int main() {
  const redlock::TtlOption ttl(5);
  const std::pair<const char*, bool> forms[] = {
      {"plain", plain::is_own()},
      {"any_stream", any_stream::is_own()},
      {"any_character", any_character::is_own()},
      {"any_error", any_error::is_own()},
      {"wrapper", wrapper::is_own()},
      {"what", std::string(tl::bad_expected_access<redlock::Error>({}).what()) == "own"},
      {"formatter", fmt::format("{}", ttl) == "own"},
      {"to_json", nlohmann::json(ttl) == "own"},
      {"from_json", nlohmann::json(5).get<redlock::TtlOption>().count() == 1}};
  for (const auto& [form, is_own] : forms)
    if (!is_own) std::cout << form << '\n';
}
