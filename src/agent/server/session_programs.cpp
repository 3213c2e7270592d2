// The part of Session that turns single commands, scripts and transactions into keeper::Program objects: functions
// that run on a Transaction, with the keys that they use.
#include <algorithm>
#include <span>
#include <utility>

#include "agent/server/base/digest.h"
#include "agent/server/session.h"

namespace redlock::agent {
namespace {

constexpr std::size_t kMaxQueued = 1000;
constexpr std::size_t kMaxQueuedBytes = 48U
                                        << 20U;  // by cost_of(): a thousand scripts, or ten commands of 1 MB
constexpr std::int64_t kStepsPerMillisecond = 2'000;
constexpr Millis kPause{1000};

}  // namespace

// ---- transactions

void Session::end_transaction() {
  queued_.reset();
  watched_.reset();
  watch_is_broken_ = false;
  queued_bytes_ = watched_bytes_ = 0;
}

Reply Session::queue(Words words) {
  const auto refuse = [this](Reply error) {
    queue_is_broken_ = true;
    queued_->clear();
    queued_bytes_ = 0;
    return error;
  };
  const std::size_t cost = cost_of(words);
  if (queued_->size() == kMaxQueued)
    return refuse(
        Reply::error("ERR a transaction is limited to " + std::to_string(kMaxQueued) + " commands"));
  if (queued_bytes_ + cost > kMaxQueuedBytes) return refuse(Reply::error("ERR the transaction is too large"));
  if (auto refusal = shared_.keys.refusal(words)) return refuse(Reply::error(std::move(*refusal)));
  auto program = program_of(std::move(words), true);
  if (!program) return refuse(std::move(program.error()));
  if (!queue_is_broken_) {
    queued_bytes_ += cost;
    queued_->push_back(std::move(*program));
  }
  return Reply::status("QUEUED");
}

void Session::watch(const Words& words, Answer answer) {
  if (queued_) return answer(Reply::error("ERR WATCH inside MULTI is not allowed"), {});
  if (words.size() < 2) return answer(wrong_number(words), {});
  if (auto refusal = shared_.keys.refusal(words)) {
    watch_is_broken_ = true;
    return answer(Reply::error(std::move(*refusal)), {});
  }
  if (!watched_) {
    watched_ = std::make_shared<Watched>();
    watched_database_ = database_;
  }
  if (watched_database_ != database_ || watched_->size() + words.size() > kMaxQueued + 1 ||
      watched_bytes_ > kMaxQueuedBytes) {
    watch_is_broken_ = true;
    return answer(Reply::error("ERR a client can watch at most " + std::to_string(kMaxQueued) +
                               " keys, all in one database"),
                  {});
  }
  watched_bytes_ += cost_of(words);
  Words keys;  // the keys that were not watched before
  for (const std::string& key : std::span(words).subspan(1))
    if (watched_->emplace(key, std::nullopt).second) keys.push_back(key);
  const auto see = [keys](Transaction& transaction) {
    Reply states = Reply::array({});
    for (const std::string& key : keys)
      states.parts.push_back(Reply::bulk(transaction.watch(key).value_or("")));
    return states;
  };
  run({keys, database_, see},
      [keys, watched = watched_, answer = std::move(answer)](Reply states, auto /*good_until*/) {
        if (states.is_error()) return answer(std::move(states), {});
        for (std::size_t i = 0; i < keys.size(); ++i) (*watched)[keys[i]] = std::move(states.parts[i].text);
        answer(Reply::ok(), {});
      });
}

void Session::execute_queue(Answer answer) {
  if (!queued_) return answer(Reply::error("ERR EXEC without MULTI"), {});
  const auto parts = std::make_shared<const std::vector<Program>>(std::move(*queued_));
  const auto watched = watched_ ? watched_ : std::make_shared<Watched>();
  const bool is_broken = queue_is_broken_ || watch_is_broken_;
  end_transaction();
  if (is_broken)
    return answer(Reply::error("EXECABORT Transaction discarded because of previous errors."), {});
  if (!watched->empty() && watched_database_ != database_)
    return answer(Reply::error("ERR the watched keys are not in the currently selected database"), {});
  // A pipelined WATCH may not have filled in `watched` yet. It does so before this program runs, since programs on
  // the same key run in order.
  std::set<std::string> keys;
  for (const auto& [key, state] : *watched) keys.insert(key);
  for (const Program& part : *parts) keys.insert(part.keys.begin(), part.keys.end());
  const auto whole = [parts, watched](Transaction& transaction) {
    bool is_same = true;
    for (const auto& [key, state] : *watched) is_same = state && transaction.watch(key) == state && is_same;
    if (!is_same) return Reply::nil_array();
    Reply replies = Reply::array({});
    std::size_t bytes = 0;
    for (const Program& part : *parts) {
      Reply reply = part.run(transaction);
      bytes += size_of(reply);
      replies.parts.push_back(bytes > kMaxQueuedBytes ? Reply::error("ERR the replies are too large")
                                                      : std::move(reply));
    }
    return replies;
  };
  run({{keys.begin(), keys.end()}, database_, whole}, std::move(answer));
}

// ---- programs

expected<Program, Reply> Session::program_of(Words words, bool in_transaction) {
  const std::string name = upper(words.front());
  if (name == "EVAL" || name == "EVAL_RO") return script_program(std::move(words), false);
  if (name == "EVALSHA" || name == "EVALSHA_RO") return script_program(std::move(words), true);
  if (in_transaction && (name == "PING" || name == "ECHO" || name == "UNWATCH"))
    return Program{{},
                   database_,
                   [reply = name == "UNWATCH" ? Reply::ok() : *answer_at_once(name, words)](Transaction&) {
                     return reply;
                   }};
  Words keys = keeper::keys_of(words);
  return Program{
      std::move(keys), database_, [words = std::move(words)](Transaction& transaction) {
        transaction.reveal_by([&words](const std::string& noted) { return value_among(words, noted); });
        return transaction.execute(words);
      }};
}

std::int64_t& SpareSteps::left() {
  const auto passed = std::chrono::floor<Millis>(std::chrono::steady_clock::now() - at_);
  at_ += passed;
  return left_ = std::min<std::int64_t>(left_ + passed.count() * kStepsPerMillisecond, 4 * Script::kMaxSteps);
}

expected<Program, Reply> Session::script_program(Words words, bool by_sha) {
  if (words.size() < 3) return unexpected<Reply>(wrong_number(words));
  const auto keys = read_number<std::size_t>(words[2]);
  if (!keys) return unexpected<Reply>(Reply::error("ERR value is not an integer or out of range"));
  if (*keys > words.size() - 3)
    return unexpected<Reply>(Reply::error("ERR Number of keys can't be greater than number of args"));
  std::shared_ptr<Script> script;
  if (by_sha) {
    script = shared_.scripts.find(words[1]);
    if (!script) return unexpected<Reply>(Reply::error("NOSCRIPT No matching script. Please use EVAL."));
  } else {
    auto added = shared_.scripts.add(words[1]);
    if (!added) return unexpected<Reply>(Reply::error(std::move(added.error())));
    script = std::move(added->script);
  }
  const bool is_read_only = upper(words.front()).ends_with("_RO");
  if (!pause_) pause_ = std::make_shared<std::chrono::steady_clock::time_point>();
  words.erase(words.begin(), words.begin() + 3);
  Program program{{words.begin(), words.begin() + static_cast<std::ptrdiff_t>(*keys)}, database_, {}};
  program.run = [=, &steps = shared_.steps, &policy = shared_.keys, pause = pause_, keys = *keys,
                 words = std::move(words)](Transaction& transaction) {
    if (std::chrono::steady_clock::now() < *pause)
      return transaction.fail(
          "ERR scripts are paused on this connection because an earlier script ran for too long");
    transaction.reveal_by([&words](const std::string& noted) { return value_among(words, noted); });
    const std::uint32_t database = transaction.database;
    transaction.is_in_script = true;
    transaction.is_read_only = is_read_only;
    Reply reply =
        script->run(transaction, std::span(words).first(keys), std::span(words).subspan(keys), steps.left(),
                    [&policy](const Words& command) { return policy.refusal(command); });
    transaction.is_in_script = transaction.is_read_only = false;
    transaction.database = database;
    if (transaction.fault() == Script::kTooLong) *pause = std::chrono::steady_clock::now() + kPause;
    return reply;
  };
  return program;
}

}  // namespace redlock::agent
