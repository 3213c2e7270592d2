// Reads texts that a client stores in a database or sends through it: the guard's mark, and hand-over
// messages. Anyone who can write to the database may have changed them. What is accepted stays the same when
// it is written again, but for leading zeros and the case of hexadecimal digits.
#include <string>

#include "databases/sql/access/facts.h"
#include "databases/sql/table/hand_over_text.h"
#include "tests/model/fuzz/check.h"
#include "tests/model/fuzz/targets.h"

namespace redlock::fuzz {

void sql_texts(const std::uint8_t* data, std::size_t size) {
  const std::string text(text_of(data, size));
  if (const auto mark = sql::read_mark(text)) {
    const auto again = sql::read_mark(sql::mark_text(*mark));
    FUZZ_CHECK(again && *again == *mark);
  }
  if (const auto heard = sql::read_hand_over_text(text)) {
    const auto again = sql::read_hand_over_text(sql::hand_over_text(heard->key, heard->message));
    FUZZ_CHECK(again && again->key == heard->key && again->message == heard->message);
  }
  const sql::Row row{"1700000000000000", text, "", "1", text, text};
  if (const auto facts = sql::read_facts(row, {}, {}))
    FUZZ_CHECK(facts->reading.mark_state != core::MarkState::missing);
}

}  // namespace redlock::fuzz
