// Callbacks may use `this`, since close() waits for the loop thread.
#include "lock/c/manager.h"

#include <algorithm>
#include <utility>

#include "redlock/node_url.h"

namespace redlock::c {
namespace {

using std::chrono::milliseconds;

std::optional<milliseconds> unless_zero(std::int64_t time) {
  return time != 0 ? std::optional(milliseconds{time}) : std::nullopt;
}

AcquireOptions converted(const redlock_options& from) {
  AcquireOptions options;
  if (from.ttl_ms != 0) options.ttl = milliseconds{from.ttl_ms};
  if (from.wait_ms != REDLOCK_WAIT_FOREVER) options.wait = milliseconds{from.wait_ms};
  options.try_timeout = unless_zero(from.try_timeout_ms);
  options.min_validity = milliseconds{from.min_validity_ms};
  options.max_hold = unless_zero(from.max_hold_ms);
  options.min_hold = milliseconds{from.min_hold_ms};
  options.fencing = from.fencing != 0;
  return options;
}

Event event_of(std::int32_t kind, redlock_lock lock, std::uint64_t tag, redlock_status status = REDLOCK_OK) {
  Event event;
  event.fields.kind = kind;
  event.fields.lock = lock;
  event.fields.tag = tag;
  event.fields.status = status;
  return event;
}

// The client library of a database server may negotiate TLS without being asked.
bool may_use_tls(const std::string& nodes) {
  return std::ranges::any_of(split_node_urls(nodes), [](const std::string& text) {
    const auto url = parse_node_url(text);
    return !url || url->tls || (url->is_database() && url->transport != NodeUrl::Transport::sqlite);
  });
}

}  // namespace

expected<std::shared_ptr<Manager>, Error> Manager::open(Settings settings) {
  auto self = std::make_shared<Manager>();
  self->may_use_openssl_ = std::ranges::any_of(settings.client.nodes, may_use_tls);
  if (settings.logs)
    settings.client.log = [&events = self->events_](LogLevel level, std::string_view line) {
      Event event{{}, std::string(line)};
      event.fields.kind = REDLOCK_EVENT_LOG;
      event.fields.log_level = static_cast<std::int32_t>(level);
      events.push(std::move(event));
    };
  if (settings.asks_for_credentials)
    settings.client.credentials = [requests = self->credentials_](const CredentialsRequest& request) {
      return requests->ask(request);
    };
  auto manager = LockManager::create(std::move(settings.client));
  if (!manager) {
    self->close();
    return unexpected<Error>(std::move(manager.error()));
  }
  self->manager_ = std::move(*manager);
  return self;
}

void Manager::close() {
  events_.close();
  credentials_->close();
  const std::lock_guard closing(closing_);
  manager_.reset();
}

void Manager::abandon() {
  std::unique_lock guard(mutex_);
  is_abandoning_ = true;
  for (auto& [number, entry] : locks_) {
    if (!entry.lease) continue;
    entry.on_loss.reset();  // it reads the lease
    std::visit([](auto& lease) { static_cast<void>(lease.detach()); }, *entry.lease);
    has_abandoned_locks_ = true;
  }
  guard.unlock();
  close();
}

expected<void, Error> Manager::acquire(redlock_lock lock, const std::vector<std::string>& names,
                                       const redlock_options& options, Reply reply) {
  const std::shared_lock closing(closing_);
  if (!manager_) return unexpected<Error>(Error{ErrorCode::closed, "", {}, {}});
  AcquireOptions wanted = converted(options);
  {
    const std::lock_guard guard(mutex_);
    Lock& entry = locks_[lock];
    entry.tag = options.tag;
    entry.has_events = reply == nullptr;
    wanted.stop = entry.cancellation.get_token();
  }
  EventQueue* const receiver = reply != nullptr ? reply : &events_;
  const auto done = [this, lock, receiver](auto result) { on_answer(lock, std::move(result), *receiver); };
  const auto start = [&] {
    if (names.size() > 1) return manager_->acquire_all_async(names, std::move(wanted), done);
    if (options.mode == REDLOCK_SHARED)
      return manager_->acquire_shared_async(names[0], std::move(wanted), done);
    if (options.mode == REDLOCK_PERMIT)
      return manager_->acquire_permit_async(names[0], options.permits, std::move(wanted), done);
    return manager_->acquire_async(names[0], std::move(wanted), done);
  };
  auto started = start();
  if (!started) {
    const std::lock_guard guard(mutex_);
    locks_.erase(lock);
  }
  return started;
}

template <class Held>
void Manager::on_answer(redlock_lock lock, expected<Held, Error> result, EventQueue& receiver) {
  const std::lock_guard guard(mutex_);
  Lock& entry = locks_.at(lock);
  // No work may begin under a lock that abandon() has missed, since close() releases it.
  if (is_abandoning_) result = unexpected<Error>(Error{ErrorCode::closed, "", {}, {}});
  if (!result) {
    Event failed = event_of(REDLOCK_EVENT_FAILED, lock, entry.tag, status_of(result.error().code));
    failed.text = result.error().message();
    receiver.push(std::move(failed));
    locks_.erase(lock);
    return;
  }
  Event granted = event_of(REDLOCK_EVENT_GRANTED, lock, entry.tag);
  granted.fields.fencing_token = result->fencing_token().value_or(0);
  const std::stop_token lost = result->lost();
  entry.lease = std::move(*result);
  receiver.push(std::move(granted));
  if (!entry.has_events) return;
  entry.on_loss.emplace(lost, [this, lock, tag = entry.tag, &held = std::get<Held>(*entry.lease)] {
    Event loss = event_of(REDLOCK_EVENT_LOST, lock, tag, REDLOCK_LOST);
    if (const auto why = held.why_lost()) loss.text = why->message();
    events_.push(std::move(loss));
  });
}

bool Manager::cancel(redlock_lock lock) {
  std::unique_lock guard(mutex_);
  const auto found = locks_.find(lock);
  if (found == locks_.end()) return false;
  std::stop_source cancellation = found->second.cancellation;
  guard.unlock();
  cancellation.request_stop();
  return true;
}

std::optional<milliseconds> Manager::valid_for(redlock_lock lock) {
  const std::lock_guard guard(mutex_);
  const auto found = locks_.find(lock);
  if (found == locks_.end() || !found->second.lease) return std::nullopt;
  return std::visit([](const auto& lease) { return lease.valid_for(); }, *found->second.lease);
}

bool Manager::release(redlock_lock lock, Reply reply) {
  const std::shared_lock closing(closing_);
  std::unique_lock guard(mutex_);
  const auto found = locks_.find(lock);
  if (found == locks_.end() || !found->second.lease) return false;
  const Locks::node_type node = locks_.extract(found);
  guard.unlock();
  Lock& entry = node.mapped();
  entry.on_loss.reset();
  if (reply == nullptr && entry.has_events) reply = &events_;
  const auto done = [lock, tag = entry.tag, reply](Released result) {
    if (reply == nullptr) return;
    const redlock_status unless_released = result == Released::unknown ? REDLOCK_NO_QUORUM : REDLOCK_LOST;
    reply->push(event_of(REDLOCK_EVENT_RELEASED, lock, tag,
                         result == Released::released ? REDLOCK_OK : unless_released));
  };
  // This fails only after close(), which has released the lock.
  if (!std::visit([&](auto& lease) { return lease.release_async(done).has_value(); }, *entry.lease))
    done(Released::unknown);
  return true;
}

}  // namespace redlock::c
