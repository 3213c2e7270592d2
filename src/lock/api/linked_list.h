// A list whose links are a part of its items, so that adding and removing allocate nothing. It does not own
// the items.
#pragma once

namespace redlock::detail {

template <class T>
struct ListItem {
  T* previous = nullptr;
  T* following = nullptr;
};

template <class T>
class LinkedList {
 public:
  void add(T& item) {
    item.previous = nullptr;
    item.following = first_;
    if (first_ != nullptr) first_->previous = &item;
    first_ = &item;
  }
  void remove(T& item) {
    (item.previous != nullptr ? item.previous->following : first_) = item.following;
    if (item.following != nullptr) item.following->previous = item.previous;
  }

  [[nodiscard]] T* first() const { return first_; }  // null if the list is empty
  // True if the list has no item other than `item`.
  [[nodiscard]] bool has_only(const T* item) const {
    return first_ == nullptr || (first_ == item && first_->following == nullptr);
  }

 private:
  T* first_ = nullptr;
};

}  // namespace redlock::detail
