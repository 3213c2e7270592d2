// Gets a fencing token for a lock that is held already (REDLOCK.FENCE).
#include "agent/keeper/locks/locks.h"
#include "agent/keeper/state/contents.h"
#include "redlock/name.h"

namespace redlock::keeper {

// The lock is read before and after the nodes count. Otherwise it could pass to another holder in between,
// whose fencing token would be the smaller one.
void Locks::fence(const std::string& name, const std::string& owner, FenceJob::Done done, int tries) {
  constexpr int kMaxTries = 4;
  if (tries == kMaxTries)
    return done(unexpected<std::string>("NOQUORUM too few nodes have stored a fencing token for '" +
                                        printable(name) + "'"));
  const auto if_held = [=, this](const std::function<void(Token)>& next) {
    look(name, [=](const expected<KeyState, std::string>& state) {
      if (!state) return done(unexpected<std::string>(state.error()));
      if (state->token == core::kOtherOwner)
        return done(unexpected<std::string>(
            "ERR '" + printable(name) +
            "' is a shared lock; to get a fencing token, add FENCE to REDLOCK.ACQUIRE"));
      const bool is_owner =
          state->kind == KeyState::Kind::held &&
          (state->value ? read_contents(*state->value).names(owner) : state->token.to_string() == owner);
      is_owner ? next(state->token) : done(core::kNoFencing);
    });
  };
  if_held([=, this](Token token) {
    start<FenceJob>(name, token, [=, this](const expected<core::Fencing, std::string>& fencing) {
      if (!fencing) return done(fencing);
      if (fencing.value() == core::kNoFencing) return fence(name, owner, done, tries + 1);
      if_held(
          [=, this](Token still) { still == token ? done(fencing) : fence(name, owner, done, tries + 1); });
    });
  });
}

}  // namespace redlock::keeper
