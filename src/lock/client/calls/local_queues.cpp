#include "lock/client/calls/local_queues.h"

#include <functional>
#include <utility>

namespace redlock::client {
namespace {

std::uint32_t hash_of(std::string_view name) {
  return static_cast<std::uint32_t>(std::hash<std::string_view>{}(name));
}

}  // namespace

std::size_t LocalQueues::index_of(std::string_view name, std::uint32_t hash) const {
  for (std::size_t index = wrap(hash);; index = wrap(index + 1)) {
    const Cell& cell = cells_[index];
    if (cell.queue == nullptr || (cell.hash == hash && cell.queue->name == name)) return index;
  }
}

LocalQueue* LocalQueues::find(std::string_view name) const {
  return cells_[index_of(name, hash_of(name))].queue;
}

LocalQueue& LocalQueues::of(std::string_view name) {
  if (2 * slots_.size() == cells_.size()) grow();
  const std::uint32_t hash = hash_of(name);
  Cell& cell = cells_[index_of(name, hash)];
  if (cell.queue != nullptr) return *cell.queue;

  auto& entry = slots_.add();
  LocalQueue& queue = entry.value;
  queue.id = {entry.slot, entry.generation};
  queue.name = name;
  queue.hash = hash;
  cell = {&queue, hash};
  return queue;
}

void LocalQueues::grow() {
  for (const Cell& cell : std::exchange(cells_, std::vector<Cell>(2 * cells_.size())))
    if (cell.queue != nullptr) cells_[index_of(cell.queue->name, cell.hash)] = cell;
}

void LocalQueues::erase(LocalQueue& queue) {
  std::size_t hole = wrap(queue.hash);
  while (cells_[hole].queue != &queue) hole = wrap(hole + 1);
  // A search stops at an empty cell, so those that were found past this one move up.
  for (std::size_t next = wrap(hole + 1); cells_[next].queue != nullptr; next = wrap(next + 1)) {
    if (wrap(next - cells_[next].hash) < wrap(next - hole)) continue;
    cells_[hole] = cells_[next];
    hole = next;
  }
  cells_[hole] = {};
  slots_.remove(slots_.at(queue.id.slot));
}

void LocalQueues::check_invariants() {
  slots_.each([this](const auto& entry) {
    const LocalQueue& queue = entry.value;
    REDLOCK_ASSERT(cells_[index_of(queue.name, queue.hash)].queue == &queue);
    queue.check_invariants();
  });
}

}  // namespace redlock::client
