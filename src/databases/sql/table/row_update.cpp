#include "databases/sql/table/row_update.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "databases/record/record_text.h"

namespace redlock::sql {
namespace {

using record::LockRecord;
using record::WaitQueue;

// Returns whether the lock keeps its only owner and its queue, and does not end earlier than before.
bool only_extends(const LockRecord& before, const LockRecord& after) {
  return before.key && after.key && !before.key->shared() && after.key->owner == before.key->owner &&
         after.key->expires >= before.key->expires && after.queue == before.queue;
}

bool has_owner(const LockRecord& record) {
  return record.key && !record.key->shared();
}

LockRecord with_empty_queue(LockRecord record, core::Millis expires) {
  record.queue.emplace().expires = expires;
  return record;
}

// Returns the waiters whose entries in `queue` are missing or different in `other`.
std::vector<core::Waiter> only_in(const WaitQueue& queue, const WaitQueue& other) {
  std::vector<core::Waiter> waiters;
  for (const auto& [waiter, entry] : queue.entries) {
    const auto found = other.entries.find(waiter);
    if (found == other.entries.end() || found->second != entry) waiters.push_back(waiter);
  }
  return waiters;
}

std::string spaced_id(core::Waiter waiter) {
  return ' ' + std::to_string(static_cast<std::uint64_t>(waiter)) + ' ';
}

// The column `more` of a record that has a queue.
class QueueText {
 public:
  explicit QueueText(const LockRecord& record) : queue_(*record.queue), text_(record::more_text(record)) {}

  // The beginning of a waiter's line, which its heartbeats do not change.
  [[nodiscard]] std::string label(core::Waiter waiter) const {
    const record::QueueEntry& entry = queue_.entries.at(waiter);
    return "waits " + entry.token.to_string() + ' ' + std::to_string(entry.arrival) + spaced_id(waiter);
  }
  [[nodiscard]] std::string line(core::Waiter waiter) const {
    const std::size_t begin = offset(waiter);
    return text_.substr(begin, text_.find('\n', begin) + 1 - begin);
  }
  // Where the waiter's line begins. Without a waiter, the end of the text.
  [[nodiscard]] std::size_t offset(std::optional<core::Waiter> waiter) const {
    return waiter ? text_.find(label(*waiter)) : text_.size();
  }
  [[nodiscard]] bool contains(const std::string& part) const { return text_.find(part) != std::string::npos; }

  // These three parts make up the text before the line of `next`.
  [[nodiscard]] std::string holders() const {
    constexpr std::string_view kQueue = "queue ";
    return text_.substr(0, text_.find(kQueue) + kQueue.size());
  }
  [[nodiscard]] std::string expiry() const { return std::to_string(queue_.expires.count()); }
  [[nodiscard]] std::string front(std::optional<core::Waiter> next) const {
    const std::size_t begin = holders().size() + expiry().size();
    return text_.substr(begin, offset(next) - begin);
  }

  // A LIKE pattern for the same text that tolerates later heartbeats. A hand-over may name an earlier
  // heartbeat, since its lease then counts from that one.
  [[nodiscard]] std::string pattern(std::optional<core::Waiter> next) const {
    std::string text = text_.substr(0, offset(next));
    const auto mask_digits = [&text](std::size_t at) {
      for (; text[at] != '\n'; ++at)
        if (text[at] >= '0' && text[at] <= '9') text[at] = '_';
    };
    mask_digits(holders().size());
    for (const auto& [arrival, waiter] : record::in_order(queue_)) {
      if (waiter == next) return text + label(waiter) + '%';
      mask_digits(offset(waiter) + label(waiter).size());
    }
    return text + '%';
  }

 private:
  const WaitQueue& queue_;
  const std::string text_;
};

// A change to a row that has a queue both before and after it.
class QueueChange {
 public:
  QueueChange(const Dialect& dialect, const std::string& key, const LockRecord& before,
              const LockRecord& after)
      : dialect_(dialect),
        key_(key),
        before_(before),
        after_(after),
        old_(before),
        new_(after),
        removed_(only_in(*before.queue, *after.queue)),
        added_(only_in(*after.queue, *before.queue)) {}

  // Returns nothing if the change depends on the whole row.
  [[nodiscard]] std::optional<RowUpdate> plan(const std::string& messages) const {
    const bool keeps_holders = before_.key == after_.key && before_.counter.value == after_.counter.value &&
                               before_.queue->last == after_.queue->last;
    if (keeps_holders && removed_.size() == 1 && added_.empty()) return replace(removed_.front(), "", 1);
    if (added_.empty()) return write_front(messages);
    if (!keeps_holders || added_.size() > 1) return std::nullopt;
    if (removed_.empty()) return add(added_.front());
    if (removed_ != added_ || old_.label(added_.front()) != new_.label(added_.front())) return std::nullopt;
    // A heartbeat keeps the version, so that it cannot starve those who need `write`, such as agents.
    // They may overwrite it, which is as safe as any lost heartbeat.
    return replace(added_.front(), new_.line(added_.front()), 0);
  }

 private:
  [[nodiscard]] RowUpdate replace(core::Waiter waiter, std::string line, std::int64_t versions) const {
    return {&dialect_.replace_waiter,
            {Bytes{key_}, old_.line(waiter), std::move(line), new_.expiry(), versions}};
  }

  [[nodiscard]] std::optional<RowUpdate> add(core::Waiter waiter) const {
    const auto order = record::in_order(*after_.queue);
    const core::Arrival arrival = after_.queue->entries.at(waiter).arrival;
    const auto place = std::find(order.begin(), order.end(), std::pair{arrival, waiter});
    const bool follows_somebody = place == order.begin() ? has_owner(before_) : (place - 1)->first < arrival;
    if (!follows_somebody || old_.contains(spaced_id(waiter))) return std::nullopt;
    const std::string next =
        place + 1 == order.end() ? std::string(kQueueEnd) : old_.label((place + 1)->second);
    return RowUpdate{&dialect_.add_waiter,
                     {Bytes{key_}, next, new_.line(waiter), new_.expiry(), arrival, spaced_id(waiter),
                      std::int64_t{record::kQueueEntries},
                      record::more_text(with_empty_queue({}, after_.queue->expires))}};
  }

  // The waiter with which the unchanged rest of the queue begins.
  [[nodiscard]] std::optional<core::Waiter> first_of_rest() const {
    std::optional<core::Waiter> first;
    for (const auto& [arrival, waiter] : record::in_order(*before_.queue))
      first = after_.queue->entries.contains(waiter) ? std::optional(first.value_or(waiter)) : std::nullopt;
    return first;
  }

  [[nodiscard]] std::optional<RowUpdate> write_front(const std::string& messages) const {
    const auto next = first_of_rest();
    // If the lock has room for a waiter that joins meanwhile, that waiter must not be overlooked.
    if (!next && (removed_.empty() || !has_owner(after_))) return std::nullopt;
    Parameters parameters{Bytes{key_}, has_owner(before_) ? before_.key->owner.to_string() : "",
                          before_.key ? before_.key->expires.count() : 0, before_.counter.value,
                          old_.pattern(next)};
    append_lock_columns(after_, parameters);
    parameters.emplace_back(new_.holders());
    parameters.emplace_back(new_.front(next));
    parameters.emplace_back(static_cast<std::int64_t>(old_.offset(next)) + 1);
    parameters.emplace_back(messages);
    return RowUpdate{&dialect_.write_front, std::move(parameters)};
  }

  const Dialect& dialect_;
  const std::string& key_;
  const LockRecord& before_;
  const LockRecord& after_;
  const QueueText old_;
  const QueueText new_;
  // A waiter whose entry has changed is in both lists.
  const std::vector<core::Waiter> removed_;
  const std::vector<core::Waiter> added_;
};

// Returns nothing if the change needs the row's version.
std::optional<RowUpdate> plan_partial(const Driver& driver, const std::string& key, const LockRecord& old,
                                      const LockRecord& after, const std::string& messages) {
  if (only_extends(old, after))
    return RowUpdate{&driver.dialect->renew,
                     {Bytes{key}, old.key->owner.to_string(), old.key->expires.count(), old.counter.value,
                      after.key->expires.count(), after.counter.value}};
  // Even the first waiter must not need the version, or a client that takes the lock in a loop would keep it
  // out.
  if (driver.has(&Dialect::write_front) && after.queue && (old.queue || has_owner(old))) {
    const LockRecord base = old.queue ? old : with_empty_queue(old, after.queue->expires);
    return QueueChange(*driver.dialect, key, base, after).plan(messages);
  }
  return std::nullopt;
}

}  // namespace

RowUpdate plan_update(const Driver& driver, const std::string& key, const LockRow& before,
                      const LockRecord& after, const std::string& messages) {
  auto update = plan_partial(driver, key, before.record, after, messages);
  if (!update) return plan_rewrite(driver, key, before, after, messages);
  update->parameters.emplace_back(before.source);
  return std::move(*update);
}

RowUpdate plan_rewrite(const Driver& driver, const std::string& key, const LockRow& before,
                       const LockRecord& after, const std::string& messages) {
  Parameters parameters{Bytes{key}};
  if (before.version) parameters.emplace_back(*before.version);
  append_columns(after, parameters);
  parameters.emplace_back(messages);
  parameters.emplace_back(before.source);
  return {before.version ? &driver.dialect->write : &driver.dialect->insert, std::move(parameters)};
}

}  // namespace redlock::sql
