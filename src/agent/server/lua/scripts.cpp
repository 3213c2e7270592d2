#include "agent/server/lua/scripts.h"

#include <openssl/evp.h>

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

#include "agent/server/base/digest.h"

namespace redlock::agent {
namespace {

constexpr Millis kPause{1000};

}  // namespace

expected<std::shared_ptr<Scripts::Known>, std::string> Scripts::add(const std::string& text) {
  std::string sha = digest(text, EVP_sha1());
  if (auto known = find(sha)) return known;
  auto known = std::make_shared<Known>(std::move(sha), text);
  if (const auto now = Clock::now(); budget_.may_compile(now)) {
    const Ticks began = cpu_ticks();
    auto error = known->script.compile(budget_.spare_steps(now));
    budget_.charge_compilation(cpu_ticks() - began, Clock::now());
    if (error) return unexpected<std::string>(std::move(*error));
  }
  used_.push_front(known);
  by_sha_[known->sha] = used_.begin();
  fit(*known);
  return known;
}

void Scripts::fit(Known& known) {
  const auto found = by_sha_.find(known.sha);
  if (found == by_sha_.end() || found->second->get() != &known) return;
  bytes_ += known.script.size() - std::exchange(known.bytes, known.script.size());
  while (used_.size() > kMaxScripts || (bytes_ > kMaxBytes && used_.size() > 1)) {
    bytes_ -= used_.back()->bytes;
    by_sha_.erase(used_.back()->sha);
    used_.pop_back();
  }
}

std::shared_ptr<Scripts::Known> Scripts::find(const std::string& sha) {
  std::string small = sha;
  std::transform(small.begin(), small.end(), small.begin(),
                 [](char c) { return c >= 'A' && c <= 'F' ? static_cast<char>(c - 'A' + 'a') : c; });
  const auto found = by_sha_.find(small);
  if (found == by_sha_.end()) return nullptr;
  used_.splice(used_.begin(), used_, found->second);
  return *found->second;
}

Reply Scripts::manage(const Arguments& args) {
  const std::string what = args.size() > 1 ? upper(args[1]) : "";
  if (what == "LOAD" && args.size() == 3) {
    auto added = add(args[2]);
    return added ? Reply::bulk((*added)->sha) : Reply::error(std::move(added.error()));
  }
  if (what == "EXISTS" && args.size() > 2) {
    std::vector<Reply> known;
    for (std::size_t i = 2; i < args.size(); ++i) known.push_back(Reply::integer(find(args[i]) ? 1 : 0));
    return Reply::array(std::move(known));
  }
  if (what == "FLUSH") {
    used_.clear();
    by_sha_.clear();
    bytes_ = 0;
    return Reply::ok();
  }
  return Reply::error("ERR Unknown subcommand or wrong number of arguments for 'script'");
}

expected<Program, Reply> Scripts::program_of(Arguments args, std::uint32_t database, Pause& pause,
                                             Script::Filter filter) {
  const std::string name = upper(args.front());
  if (args.size() < 3) return unexpected<Reply>(wrong_number(args));
  const auto keys = parse_number<std::size_t>(args[2]);
  if (!keys) return unexpected<Reply>(Reply::error("ERR value is not an integer or out of range"));
  if (*keys > args.size() - 3)
    return unexpected<Reply>(Reply::error("ERR Number of keys can't be greater than number of args"));
  std::shared_ptr<Known> known;
  if (name.starts_with("EVALSHA")) {
    known = find(args[1]);
    if (!known) return unexpected<Reply>(Reply::error("NOSCRIPT No matching script. Please use EVAL."));
  } else {
    auto added = add(args[1]);
    if (!added) return unexpected<Reply>(Reply::error(std::move(added.error())));
    known = std::move(*added);
  }
  const bool is_read_only = name.ends_with("_RO");
  if (!pause) pause = std::make_shared<Budget::Account>();
  args.erase(args.begin(), args.begin() + 3);
  Program program{{args.begin(), args.begin() + static_cast<std::ptrdiff_t>(*keys)}, database, {}};
  program.bytes = sizeof program;
  for (const std::string& argument : args) program.bytes += 2 * (sizeof(std::string) + argument.size());
  program.script = {known.get(), known->script.size()};
  program.run = [=, this, filter = std::move(filter), keys = *keys,
                 args = std::move(args)](Transaction& transaction) {
    const auto now = Clock::now();
    if (now < pause->paused_until)
      return transaction.fail(
          "ERR scripts are paused on this connection because an earlier script ran for too long");
    transaction.reveal_by([&args](const std::string& noted) { return value_among(args, noted); });
    const std::uint32_t selected = transaction.database;
    transaction.is_in_script = true;
    transaction.is_read_only = is_read_only;
    const bool compiles = !known->script.is_compiled();
    const Ticks began = cpu_ticks();
    Reply reply = known->script.run(transaction, std::span(args).first(keys), std::span(args).subspan(keys),
                                    budget_.spare_steps(now), filter);
    transaction.is_in_script = transaction.is_read_only = false;
    transaction.database = selected;
    const auto ended = Clock::now();
    budget_.charge(*pause, known->history, cpu_ticks() - began, compiles, ended);
    if (known->script.was_interrupted()) pause->paused_until = ended + kPause;
    if (compiles) fit(*known);
    return reply;
  };
  program.rank = [this, pause, known](std::uint64_t served) {
    return budget_.rank(*pause, known->history, served, Clock::now());
  };
  return program;
}

}  // namespace redlock::agent
