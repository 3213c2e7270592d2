#include "lock/core/messages/needless.h"

#include <algorithm>
#include <vector>

namespace redlock::core {

bool is_needless(std::span<const Request* const> requests) {
  std::vector<Token> begun;
  for (auto request = requests.begin(); request != requests.end(); ++request) {
    const Token token = token_of(**request);
    const auto removes_it = [&](const Request* later) {
      return is_cleanup(*later) && token_of(*later) == token;
    };
    if (std::holds_alternative<AcquireRequest>(**request) || std::holds_alternative<JoinRequest>(**request) ||
        std::holds_alternative<EnterRequest>(**request))
      begun.push_back(token);
    if (std::find(begun.begin(), begun.end(), token) == begun.end()) return false;
    if (std::none_of(request, requests.end(), removes_it)) return false;
  }
  return true;
}

}  // namespace redlock::core
