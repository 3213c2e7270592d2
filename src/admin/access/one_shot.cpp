#include "admin/access/one_shot.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <utility>

#include "admin/access/node_admin.h"
#include "admin/access/redis_admin.h"
#include "admin/admin.h"

namespace redlock::admin {
namespace {

constexpr core::Millis kDrainLimit{200};
// An administration call waits at least this long for the answer of a silent node. A client waits less for a
// vote, because it tries again. An administration call does not.
constexpr core::Millis kMinNodeTimeout{500};

constinit std::array<std::atomic<Backend>, 16> backends{};  // by transport

}  // namespace

void add_backend(NodeUrl::Transport transport, Backend backend) {
  backends.at(static_cast<std::size_t>(transport)) = backend;
}

std::unique_ptr<NodeAdmin> make_node_admin(net::UvHost& host, core::Node node, const NodeUrl& url,
                                           const ClientOptions& options) {
  const Backend backend = backends.at(static_cast<std::size_t>(url.transport));
  return backend != nullptr ? backend(host.link(node), url) : make_redis_admin(host, node, url, options);
}

ClientOptions without_guard(const ClientOptions& options) {
  ClientOptions plain = options;
  plain.guard.enabled = false;
  return plain;
}

expected<OneShot, Error> OneShot::open(const ClientOptions& options, bool read_only) {
  ClientOptions adjusted = options;
  adjusted.min_node_timeout = std::max(options.min_node_timeout, kMinNodeTimeout);
  auto engine = net::Engine::create(
      adjusted, read_only ? net::Engine::Purpose::reading : net::Engine::Purpose::administration);
  if (!engine) return unexpected<Error>(std::move(engine.error()));
  (*engine)->host().start();
  return OneShot(std::move(*engine), options);
}

OneShot::OneShot(std::unique_ptr<net::Engine> engine, const ClientOptions& options)
    : engine_(std::move(engine)) {
  net::UvHost& host = engine_->host();
  for (std::size_t i = 0; i < engine_->labels().size(); ++i)
    nodes_.push_back(make_node_admin(host, core::node_at(static_cast<int>(i)), engine_->urls()[i], options));
}

OneShot::OneShot(OneShot&&) noexcept = default;
OneShot::~OneShot() = default;

void OneShot::drain() {
  engine_->host().drain({}, kDrainLimit);
  engine_->finish();
}

}  // namespace redlock::admin
