// Defines functions with the names of a client library's, which call the real ones. The CLI links these
// instead of the library, so the drivers are the same object files as for every other program. All types come
// from the library's header, and a wrong number of parameters does not compile.
#pragma once

#include <cstddef>
#include <tuple>

#include "databases/on_demand/library.h"

namespace redlock::on_demand {

template <typename Type>
class Function {
 public:
  Function(Library& library, const char* name) : library_(library) { library.need(name, &address_); }
  Function(const Function&) = delete;
  Function& operator=(const Function&) = delete;

  Type* get() {
    library_.require();
    return reinterpret_cast<Type*>(address_);
  }

 private:
  Library& library_;
  void* address_ = nullptr;
};

template <typename Type>
struct Signature;
template <typename R, typename... Parameters>
struct Signature<R(Parameters...)> {
  using Result = R;
  template <std::size_t index>
  using Parameter = std::tuple_element_t<index, std::tuple<Parameters...>>;
};

}  // namespace redlock::on_demand

// NOLINTBEGIN(bugprone-macro-parentheses)

// Defines real_NAME, whose get() returns the function in the library.
#define REDLOCK_NEEDED(library, name) \
  static redlock::on_demand::Function<decltype(name)> real_##name(redlock::on_demand::library(), #name);

// Defines the function `name`, which has `count` parameters.
#define REDLOCK_FORWARD(library, name, count)                               \
  REDLOCK_NEEDED(library, name)                                             \
  extern "C" redlock::on_demand::Signature<decltype(name)>::Result name(    \
      REDLOCK_EACH_##count(REDLOCK_PARAMETER, name)) {                      \
    return real_##name.get()(REDLOCK_EACH_##count(REDLOCK_ARGUMENT, name)); \
  }

#define REDLOCK_PARAMETER(name, index) \
  redlock::on_demand::Signature<decltype(name)>::Parameter<index> a##index
#define REDLOCK_ARGUMENT(name, index) a##index
#define REDLOCK_EACH_0(item, name)
#define REDLOCK_EACH_1(item, name) item(name, 0)
#define REDLOCK_EACH_2(item, name) REDLOCK_EACH_1(item, name), item(name, 1)
#define REDLOCK_EACH_3(item, name) REDLOCK_EACH_2(item, name), item(name, 2)
#define REDLOCK_EACH_4(item, name) REDLOCK_EACH_3(item, name), item(name, 3)
#define REDLOCK_EACH_5(item, name) REDLOCK_EACH_4(item, name), item(name, 4)
#define REDLOCK_EACH_6(item, name) REDLOCK_EACH_5(item, name), item(name, 5)
#define REDLOCK_EACH_7(item, name) REDLOCK_EACH_6(item, name), item(name, 6)
#define REDLOCK_EACH_8(item, name) REDLOCK_EACH_7(item, name), item(name, 7)

// NOLINTEND(bugprone-macro-parentheses)
