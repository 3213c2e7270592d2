// Extends or releases a lock for a caller that knows the lock's token but has no Lease object. Each call
// sends one request to every node. Before the call returns, it waits up to 200 ms for silent nodes, so that
// the request reaches them, too, and an extension can restore their keys.
#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "admin/access/node_admin.h"
#include "admin/access/one_shot.h"
#include "admin/base/unanswered.h"
#include "lock/config/node_url_list.h"
#include "lock/core/vote/quorum.h"
#include "redlock/admin.h"

namespace redlock::admin {
namespace {

// Waits until a majority of the nodes has answered some other request, or all have failed. A credentials
// provider may take longer than an extension waits. A release waits only a second, which even connecting may
// take.
void await_logins(OneShot& shot) {
  struct Count {
    int answered = 0;
    int ended = 0;
  };
  const auto count = std::make_shared<Count>();  // the other nodes may answer later
  const int nodes = static_cast<int>(shot.size());
  for (std::size_t i = 0; i < shot.size(); ++i)
    shot.node(i).read_clock([count](const ClockAnswer& answer) {
      count->answered += answer.time ? 1 : 0;
      ++count->ended;
    });
  shot.run_until([&] { return count->answered >= core::quorum_of(nodes) || count->ended == nodes; });
}

}  // namespace

expected<Extension, Error> extend(const ClientOptions& given, const LockName& name, const Token& token,
                                  std::chrono::milliseconds ttl) {
  const ClientOptions options = options::with_split_nodes(given);
  AcquireOptions call;
  call.ttl = ttl;
  if (auto error = validate(call, options)) return unexpected<Error>(std::move(*error));
  auto shot = OneShot::open(options);
  if (!shot) return unexpected<Error>(std::move(shot.error()));
  if (options.credentials) await_logins(*shot);
  std::optional<expected<Extension, Error>> result;
  shot->engine().host().client().extend_by_token(
      name, token, ttl, [&](const expected<core::Instant, Error>& until, std::vector<NodeReport> nodes) {
        if (until) {
          const auto left = core::remaining(*until, shot->engine().host().now());
          result =
              Extension{std::max(std::chrono::floor<core::Millis>(left), core::Millis{0}), std::move(nodes)};
        } else {
          result = unexpected<Error>(until.error());
        }
      });
  shot->run_until([&] { return result.has_value(); });
  shot->drain();
  return std::move(*result);
}

expected<Release, Error> release(const ClientOptions& given, const LockName& name, const Token& token) {
  const ClientOptions options = options::with_split_nodes(given);
  auto shot = OneShot::open(without_guard(options));
  if (!shot) return unexpected<Error>(std::move(shot.error()));
  await_logins(*shot);
  std::optional<Release> result;
  shot->engine().host().client().release_by_token(name, token,
                                                  [&](Released what, std::vector<NodeReport> nodes) {
                                                    result = Release{what, std::move(nodes)};
                                                  });
  shot->run_until([&] { return result.has_value(); });
  shot->drain();
  if (result->result == Released::unknown) return unexpected<Error>(unanswered(std::move(result->nodes)));
  return std::move(*result);
}

}  // namespace redlock::admin
