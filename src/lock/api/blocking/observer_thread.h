// Calls the user's observer on a thread of its own. A slow observer would otherwise delay the loop thread,
// which could then fail to extend a lease in time.
#pragma once

#include <cstddef>
#include <memory>

#include "redlock/observer.h"

namespace redlock::detail {

// Passes each event on to `observer`, on the new thread. The destructor waits until the observer has got all
// events, but at most 200 ms. After that, the thread ends as soon as the observer returns, and drops the
// rest.
//
// May throw std::system_error if the system has no thread left.
std::shared_ptr<Observer> on_own_thread(std::shared_ptr<Observer> observer);

// The limit of events that wait for a slow observer; more are dropped. Each takes 240 bytes, or more with
// long texts.
inline constexpr std::size_t kMaxWaitingEvents = 10000;

}  // namespace redlock::detail
