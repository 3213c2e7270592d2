#include "agent/keeper/locks/by_token.h"

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace redlock::keeper {

void extend_by_token(Nodes& nodes, const std::vector<LockName>& names, const Ticket& ticket, Millis ttl,
                     Made done) {
  struct Progress {
    std::size_t missing;
    Made done;
    std::optional<Instant> valid_until{};
    std::optional<Error> error{};
  };
  const auto all = std::make_shared<Progress>(Progress{names.size(), std::move(done)});
  const auto extended = [all](const expected<Instant, Error>& until, const auto& /*nodes*/) {
    if (until) {
      all->valid_until = core::within_both(all->valid_until.value_or(*until), *until);
    } else if (!all->error || until.error().code == ErrorCode::lost) {
      all->error = until.error();
    }
    if (--all->missing > 0) return;
    if (!all->error) return all->done(Outcome{.made = true, .valid_until = *all->valid_until});
    if (all->error->code == ErrorCode::lost) return all->done(Outcome{});
    all->done(unexpected<std::string>(error_text(*all->error)));
  };
  for (std::size_t i = 0; i < names.size(); ++i)
    nodes.client().extend_by_token(names[i], ticket.tokens.at(i), ttl, extended);
}

void release_by_token(Nodes& nodes, const std::vector<LockName>& names, const Ticket& ticket,
                      std::function<void(Released)> done) {
  struct Progress {
    std::size_t missing;
    std::function<void(Released)> done;
    Released result = Released::released;
  };
  const auto all = std::make_shared<Progress>(Progress{names.size(), std::move(done)});
  const auto released = [all](Released result, const auto& /*nodes*/) {
    if (all->result == Released::released) all->result = result;
    if (--all->missing == 0) all->done(all->result);
  };
  for (std::size_t i = 0; i < names.size(); ++i)
    nodes.client().release_by_token(names[i], ticket.tokens.at(i), released);
}

}  // namespace redlock::keeper
