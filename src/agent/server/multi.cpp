#include "agent/server/multi.h"

#include <algorithm>
#include <set>
#include <span>

#include "agent/keeper/commands/command_table.h"
#include "agent/server/lua/allowance.h"
#include "agent/server/request_parser.h"
#include "lock/core/api/lock_request.h"

namespace redlock::agent {
namespace {

constexpr std::size_t kMaxQueued = 1000;
// By cost_of(): a thousand scripts, or ten commands of 1 MB.
constexpr std::size_t kMaxQueuedBytes = 48U << 20U;
// A transaction with more commands and keys than this may be slow, like a script that has never run.
constexpr std::size_t kSmallTransaction = 20;

}  // namespace

// The commands of one EXEC.
struct Multi::Batch {
  Budget& budget;
  std::shared_ptr<Budget::Account> account;
  std::vector<Program> parts;
  std::size_t size = 0;  // commands and their keys
  Budget::History history{};

  Reply run(Transaction& transaction) {
    if (!start_ticks()) return transaction.fail(kNoTimer);
    const Ticks began = cpu_ticks();
    Allowance allowance(size * Allowance::kStepsOfAnArgument, budget.spare_steps(Budget::Clock::now()));
    Reply replies = Reply::array({});
    std::size_t bytes = 0;
    for (const Program& part : parts) {
      if (cpu_ticks() > allowance.last_tick()) break;
      Reply reply = part.run(transaction);
      bytes += size_of(reply);
      replies.parts.push_back(bytes > kMaxQueuedBytes ? Reply::error("ERR the replies are too large")
                                                      : std::move(reply));
    }
    const bool was_interrupted = replies.parts.size() < parts.size();
    allowance.pay(0, was_interrupted);
    budget.charge(*account, history, cpu_ticks() - began, false, Budget::Clock::now());
    if (was_interrupted)
      return transaction.fail("ERR the transaction ran for too long; send fewer or simpler commands");
    return replies;
  }

  [[nodiscard]] std::uint64_t rank(std::uint64_t served) const {
    std::uint64_t found = budget.rank(*account, history, served, Budget::Clock::now());
    for (const Program& part : parts)
      if (found <= Budget::kRankOfANewcomer && part.rank) found = std::max(found, part.rank(served));
    return found;
  }
};

Reply Multi::begin() {
  if (queued_) return Reply::error("ERR MULTI calls can not be nested");
  queued_.emplace();
  queue_is_broken_ = false;
  return Reply::ok();
}

Reply Multi::clear() {
  queued_.reset();
  watched_.reset();
  watch_is_broken_ = false;
  queued_bytes_ = watched_bytes_ = 0;
  return Reply::ok();
}

Reply Multi::queue(Arguments args, const Compile& compile) {
  const auto refuse = [this](Reply error) {
    queue_is_broken_ = true;
    queued_->clear();
    queued_bytes_ = 0;
    return error;
  };
  const std::size_t cost = cost_of(args);
  if (queued_->size() == kMaxQueued)
    return refuse(
        Reply::error("ERR a transaction is limited to " + std::to_string(kMaxQueued) + " commands"));
  if (queued_bytes_ + cost > kMaxQueuedBytes) return refuse(Reply::error("ERR the transaction is too large"));
  if (auto refusal = policy_.refusal(args)) return refuse(Reply::error(std::move(*refusal)));
  if (keeper::has_wrong_number(args)) return refuse(wrong_number(args));
  auto program = compile(std::move(args));
  if (!program) return refuse(std::move(program.error()));
  if (program->keys.size() > core::kMaxNames)
    return refuse(Reply::error("ERR a command can use at most " + std::to_string(core::kMaxNames) + " keys"));
  if (!queue_is_broken_) {
    queued_bytes_ += cost;
    queued_->push_back(std::move(*program));
  }
  return Reply::status("QUEUED");
}

void Multi::watch(const Arguments& args, std::uint32_t database, Respond answer) {
  if (queued_) return answer(Reply::error("ERR WATCH inside MULTI is not allowed"), {});
  if (args.size() < 2) return answer(wrong_number(args), {});
  if (auto refusal = policy_.refusal(args)) {
    watch_is_broken_ = true;
    return answer(Reply::error(std::move(*refusal)), {});
  }
  if (!watched_) {
    watched_ = std::make_shared<Watched>();
    watched_database_ = database;
  }
  if (watched_database_ != database || watched_->size() + args.size() > kMaxQueued + 1 ||
      watched_bytes_ > kMaxQueuedBytes) {
    watch_is_broken_ = true;
    return answer(Reply::error("ERR a client can watch at most " + std::to_string(kMaxQueued) +
                               " keys, all in one database"),
                  {});
  }
  watched_bytes_ += cost_of(args);
  Arguments keys;  // the keys that were not watched before
  for (const std::string& key : std::span(args).subspan(1))
    if (watched_->emplace(key, std::nullopt).second) keys.push_back(key);
  const auto see = [keys](Transaction& transaction) {
    Reply states = Reply::array({});
    for (const std::string& key : keys)
      states.parts.push_back(Reply::bulk(transaction.watch(key).value_or("")));
    return states;
  };
  run_({keys, database, see, {}, Program::Use::watches},
       [keys, watched = watched_, answer = std::move(answer)](Reply states, auto /*good_until*/) {
         if (states.is_error()) return answer(std::move(states), {});
         for (std::size_t i = 0; i < keys.size(); ++i) (*watched)[keys[i]] = std::move(states.parts[i].text);
         answer(Reply::ok(), {});
       });
}

void Multi::execute(std::uint32_t database, Respond answer) {
  if (!queued_) return answer(Reply::error("ERR EXEC without MULTI"), {});
  if (!account_) account_ = std::make_shared<Budget::Account>();
  const auto batch = std::make_shared<Batch>(Batch{budget_, account_, std::move(*queued_)});
  const auto watched = watched_ ? watched_ : std::make_shared<Watched>();
  const std::size_t bytes = queued_bytes_ + watched_bytes_;
  const bool is_broken = queue_is_broken_ || watch_is_broken_;
  clear();
  if (is_broken)
    return answer(Reply::error("EXECABORT Transaction discarded because of previous errors."), {});
  if (!watched->empty() && watched_database_ != database)
    return answer(Reply::error("ERR the watched keys are not in the currently selected database"), {});
  // A pipelined WATCH may not have filled in `watched` yet. It does so before this program runs, since
  // programs on the same key run in order.
  std::set<std::string> keys;
  for (const auto& [key, state] : *watched) keys.insert(key);
  for (const Program& part : batch->parts) {
    keys.insert(part.keys.begin(), part.keys.end());
    batch->size += 1 + part.keys.size();
  }
  batch->history.has_run = batch->size <= kSmallTransaction;
  const auto whole = [batch, watched](Transaction& transaction) {
    bool is_same = true;
    for (const auto& [key, state] : *watched) is_same = state && transaction.watch(key) == state && is_same;
    return is_same ? batch->run(transaction) : Reply::nil_array();
  };
  Program program{{keys.begin(), keys.end()}, database, whole, std::bind_front(&Batch::rank, batch)};
  program.bytes = bytes;
  run_(std::move(program), std::move(answer));
}

}  // namespace redlock::agent
