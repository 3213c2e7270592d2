#include "admin/access/ask.h"

#include <cstddef>
#include <utility>

#include "lock/redis/codec.h"

namespace redlock::admin {
Question& Question::add(const std::vector<std::string_view>& arguments) {
  redis::append_command(resp, arguments);
  ++replies;
  return *this;
}

bool has_reply(const net::RawAnswer& answer, redis::Value::Type type, std::size_t position) {
  return answer.cause == Cause::none && position < answer.values.size() &&
         answer.values[position].type == type;
}

std::vector<net::RawAnswer> ask(OneShot& shot, const std::vector<Question>& questions, core::Millis timeout) {
  return shot.ask_all<net::RawAnswer>([&](std::size_t i, auto done) {
    if (questions[i].replies == 0) return done({});
    shot.engine().host().raw(core::node_at(static_cast<int>(i)), questions[i].resp, questions[i].replies,
                             timeout, std::move(done));
  });
}

std::vector<net::RawAnswer> ask_all(OneShot& shot, const Question& question, core::Millis timeout) {
  return ask(shot, std::vector<Question>(shot.engine().labels().size(), question), timeout);
}

}  // namespace redlock::admin
