#include "admin/access/ask.h"

#include <cstddef>
#include <utility>

#include "lock/redis/codec.h"

namespace redlock::admin {
Question& Question::add(const std::vector<std::string_view>& words) {
  redis::append_command(resp, words);
  ++replies;
  return *this;
}

std::vector<Answer> ask(OneShot& shot, const std::vector<Question>& questions, core::Millis timeout) {
  std::vector<Answer> answers(questions.size());
  std::size_t missing = 0;
  for (std::size_t i = 0; i < questions.size(); ++i) {
    if (questions[i].replies == 0) continue;
    ++missing;
    shot.engine().host().raw(core::node_at(static_cast<int>(i)), questions[i].resp, questions[i].replies,
                             timeout, [&answer = answers[i], &missing](net::RawAnswer raw) {
                               --missing;
                               answer.raw = std::move(raw);
                             });
  }
  shot.run_until([&missing] { return missing == 0; });
  return answers;
}

std::vector<Answer> ask_all(OneShot& shot, const Question& question, core::Millis timeout) {
  return ask(shot, std::vector<Question>(shot.engine().labels().size(), question), timeout);
}

}  // namespace redlock::admin
