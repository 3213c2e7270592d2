// Finds objects by the name of their lock. An overloaded client adds and removes hundreds of thousands each
// second. Cache misses in std::unordered_map would then cost more than anything else, so this is a flat table
// with linear probing. T must have a function lock_name(), which returns a HashedName.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>
#include <utility>
#include <vector>

namespace redlock::client {

struct HashedName {
  HashedName(std::string_view name, std::uint32_t name_hash) : text(name), hash(name_hash) {}
  explicit HashedName(std::string_view name)
      : text(name), hash(static_cast<std::uint32_t>(std::hash<std::string_view>{}(name))) {}

  std::string_view text;
  std::uint32_t hash;
};

template <class T>
class NameIndex {
 public:
  [[nodiscard]] bool empty() const { return size_ == 0; }
  [[nodiscard]] T* find(HashedName name) const {
    for (std::size_t index = wrap(name.hash);; index = wrap(index + 1)) {
      const Cell& cell = cells_[index];
      if (cell.object == nullptr || (cell.hash == name.hash && cell.object->lock_name().text == name.text))
        return cell.object;
    }
  }
  // No other object may have its name.
  void add(T& object) {
    if (2 * size_++ == cells_.size())
      for (const Cell& cell : std::exchange(cells_, std::vector<Cell>(2 * cells_.size())))
        if (cell.object != nullptr) insert(cell);
    insert({&object, object.lock_name().hash});
  }
  void remove(const T& object) {
    std::size_t hole = wrap(object.lock_name().hash);
    while (cells_[hole].object != &object) hole = wrap(hole + 1);
    // A search stops at an empty cell, so those that were found past this one move up.
    for (std::size_t next = wrap(hole + 1); cells_[next].object != nullptr; next = wrap(next + 1))
      if (wrap(next - cells_[next].hash) >= wrap(next - hole))
        cells_[std::exchange(hole, next)] = cells_[next];
    cells_[hole] = {};
    --size_;
  }

 private:
  struct Cell {
    T* object = nullptr;
    std::uint32_t hash = 0;
  };

  [[nodiscard]] std::size_t wrap(std::size_t index) const { return index & (cells_.size() - 1); }
  void insert(const Cell& cell) {
    std::size_t index = wrap(cell.hash);
    while (cells_[index].object != nullptr) index = wrap(index + 1);
    cells_[index] = cell;
  }

  std::vector<Cell> cells_ = std::vector<Cell>(8);  // a power of two, of which at most half are used
  std::size_t size_ = 0;
};

}  // namespace redlock::client
