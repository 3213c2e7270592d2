// Finds the owner of a hash slot, and notices when another server has taken its place.
#include <utility>

#include "lock/net/loop/clocks.h"
#include "lock/net/redis/master_locator.h"
#include "lock/net/redis/slot.h"

namespace redlock::net {

void MasterLocator::locate_owner(Done done) {
  address_.host.clear();
  locating_ = std::move(done);
  const core::Micros now = transport_clock();
  // Only answers from now on show where the owner is: a stranger may have taken over its address.
  asked_at_ = now;
  // A first search connects twice: to a member, and then to the masters that it names.
  ask_at_ = now + 2 * shared_.connect_timeout;
  slot_->survey.hurry();
  slot_->survey.expire(now);
  follow_owner(now);
  events_.moved();
}

void MasterLocator::follow_owner(core::Micros now) {
  if (!locating_ && !connected_) return;
  ClusterSurvey& survey = slot_->survey;
  // The time that the witnesses wait for a credentials provider does not count.
  const bool delayed = locating_ && !survey.delay().empty();
  if (std::exchange(was_delayed_, delayed) || delayed) ask_at_ = now + 2 * shared_.connect_timeout;
  const auto owner = slot_->watch.owner(read_clocks());
  const auto address = owner && (locating_ || *owner != member_) && survey.is_usable()
                           ? survey.address_of(*owner, asked_at_)
                           : std::nullopt;
  if (connected_) {
    if (address) events_.leave({unknown(Cause::no_owner), "the slot has moved to " + address->label()});
  } else if (address) {
    member_ = *owner;
    address_.host = address->host;
    address_.port = address->port;
    std::exchange(locating_, nullptr)(std::nullopt);
  } else if (now >= ask_at_ || (survey.is_complete() && survey.due() > now + std::chrono::seconds(1))) {
    std::exchange(locating_, nullptr)(survey.failure(slot_->number));
  }
}

void MasterLocator::doubt_owner() {
  slot_->survey.hurry();
  events_.moved();
}

}  // namespace redlock::net
