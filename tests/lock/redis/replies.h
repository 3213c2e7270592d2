// Makes the replies of a server, as the decoder returns them.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "lock/redis/codec.h"

namespace redlock::redis {

inline Value bulk(std::string text) {
  return {Value::Type::bulk, 0, std::move(text), {}};
}

inline Value array(std::vector<Value> items) {
  return {Value::Type::array, 0, {}, std::move(items)};
}

inline Value integer(std::int64_t number) {
  return {Value::Type::integer, number, {}, {}};
}

inline Value error(std::string text) {
  return {Value::Type::error, 0, std::move(text), {}};
}

inline Value status(std::string text) {
  return {Value::Type::status, 0, std::move(text), {}};
}

}  // namespace redlock::redis
