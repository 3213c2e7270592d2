#include "admin/access/one_shot.h"

#include <algorithm>
#include <utility>

#include "admin/access/database_admin.h"
#include "admin/access/node_admin.h"
#include "admin/access/redis_admin.h"
#include "databases/sql/database_node.h"
#include "lock/net/link/node_link.h"

namespace redlock::admin {
namespace {

constexpr core::Millis kDrainLimit{200};
// An administration call waits at least this long for the answer of a silent node. A client waits less for a
// vote, because it tries again. An administration call does not.
constexpr core::Millis kMinNodeTimeout{500};

}  // namespace

ClientOptions without_guard(const ClientOptions& options) {
  ClientOptions plain = options;
  plain.guard.enabled = false;
  return plain;
}

expected<OneShot, Error> OneShot::open(const ClientOptions& options, bool read_only) {
  ClientOptions patient = options;
  patient.min_node_timeout = std::max(options.min_node_timeout, kMinNodeTimeout);
  auto engine = net::Engine::create(
      patient, read_only ? net::Engine::Purpose::reading : net::Engine::Purpose::administration);
  if (!engine) return unexpected<Error>(std::move(engine.error()));
  (*engine)->host().start();
  return OneShot(std::move(*engine), options);
}

OneShot::OneShot(std::unique_ptr<net::Engine> engine, const ClientOptions& options)
    : engine_(std::move(engine)) {
  net::UvHost& host = engine_->host();
  for (std::size_t i = 0; i < engine_->labels().size(); ++i) {
    const core::Node node = core::node_at(static_cast<int>(i));
    if (auto* database = dynamic_cast<sql::DatabaseNode*>(&host.link(node)))
      nodes_.push_back(make_database_admin(*database));
    else
      nodes_.push_back(make_redis_admin(host, node, engine_->urls()[i], options));
  }
}

OneShot::OneShot(OneShot&&) noexcept = default;
OneShot::~OneShot() = default;

void OneShot::drain() {
  engine_->host().drain({}, kDrainLimit);
  engine_->finish();
}

}  // namespace redlock::admin
