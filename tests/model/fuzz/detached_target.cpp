// Parses detached leases from text. A lease that is parsed and written again gives the same text. An error
// message is one line, and does not contain the lock's token.
#include "redlock/detached.h"

#include <string>

#include "redlock/name.h"
#include "tests/model/fuzz/check.h"
#include "tests/model/fuzz/targets.h"

namespace redlock::fuzz {
namespace {

void check_text(std::string_view text) {
  const auto read = Detached::parse(text);
  if (!read) {
    FUZZ_CHECK(is_clean_line(read.error()) && !read.error().empty());
    const auto word = text.find(' ') == std::string_view::npos ? "" : text.substr(text.find(' ') + 1, 32);
    if (Token::parse(word)) FUZZ_CHECK(read.error().find(word) == std::string::npos);
    return;
  }
  FUZZ_CHECK(LockName::make(read->name).has_value());
  FUZZ_CHECK(read->validity >= std::chrono::milliseconds{0});
  const auto written = read->to_string();
  FUZZ_CHECK(is_clean_line(written, 3 * LockName::kMaxBytes + 100) && !written.ends_with(' '));
  const auto again = Detached::parse(written);
  FUZZ_CHECK(again && *again == *read);
}

}  // namespace

void detached(const std::uint8_t* data, std::size_t size) {
  const auto text = text_of(data, size);
  check_text(text);
  // Also put a valid beginning before the input, since a fuzzer would rarely find one.
  check_text("redlock1 0123456789abcdef0123456789abcdef 10s " + std::string(text));
  // Any valid lock name must be the same after writing and parsing.
  const Detached any{std::string(text), {1, 2}, std::chrono::milliseconds{1500}};
  const auto read = Detached::parse(any.to_string());
  FUZZ_CHECK(read.has_value() == LockName::make(any.name).has_value());
  if (read) FUZZ_CHECK(*read == any);
}

}  // namespace redlock::fuzz
