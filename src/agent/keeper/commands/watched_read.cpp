#include "agent/keeper/commands/watched_read.h"

#include <memory>

#include "agent/keeper/commands/reply.h"

namespace redlock::keeper {

void continue_watched_read(Nodes& nodes, Store& store, const std::string& name, const std::string& error,
                           Instant deadline, const Looked& done) {
  constexpr Millis kPauseBetweenReads{100};
  if (code_of(error) != WireError::no_quorum) return done(unexpected<std::string>(error));
  const auto looked = [=, &nodes, &store](const expected<KeyState, std::string>& found) {
    found ? done(found) : continue_watched_read(nodes, store, name, found.error(), deadline, done);
  };
  store.peek(name, {}, [=, &nodes, &store](const Peek& peek) {
    if (peek.is_likely) return done(peek.state);
    const Instant next = nodes.now() + kPauseBetweenReads;
    if ((peek.is_decided && !peek.votes) || core::passed(deadline, next))
      return done(unexpected<std::string>(error));
    const auto alarm = std::make_shared<Nodes::Alarm>(nodes);
    alarm->set(next, [alarm, name, looked, &store] { store.look(name, looked); });
  });
}

}  // namespace redlock::keeper
