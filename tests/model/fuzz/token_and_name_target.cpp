// Parses tokens and lock names, and escapes bytes for messages.
#include <string>

#include "cli/system/name_text.h"
#include "lock/redis/codec.h"
#include "redlock/name.h"
#include "redlock/token.h"
#include "tests/model/fuzz/check.h"
#include "tests/model/fuzz/targets.h"

namespace redlock::fuzz {

void token_and_name(const std::uint8_t* data, std::size_t size) {
  const auto text = text_of(data, size);
  const auto token = Token::parse(text);
  if (token) {
    FUZZ_CHECK(size == 32);
    const auto again = Token::parse(token->to_string());
    FUZZ_CHECK(again && *again == *token);
  } else {
    FUZZ_CHECK(is_clean_line(token.error()) && !token.error().empty());
  }
  const auto name = LockName::make(std::string(text));
  FUZZ_CHECK(name.has_value() == (size >= 1 && size <= LockName::kMaxBytes));
  if (name) FUZZ_CHECK(name->str() == text);
  FUZZ_CHECK(is_clean_line(printable(text), 4 * size));
  FUZZ_CHECK(is_clean_line(redis::clean_text(text), 200));
  redis::cause_of_error(text);
  FUZZ_CHECK(cli::unescaped_name(text).value_or("").size() <= size);
  for (const std::string& shown : {cli::shown_name(text), cli::name_in_table(text)})
    FUZZ_CHECK(shown == text || (cli::unescaped_name(shown) == text &&
                                 cli::unescaped_name(cli::other_spelling(text)) == text));
}

}  // namespace redlock::fuzz
