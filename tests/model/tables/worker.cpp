#include "tests/model/tables/worker.h"

#include <memory>
#include <utility>

#include "databases/record/record_text.h"
#include "lock/core/base/ttl.h"

namespace redlock::sim {

Worker::Worker(Database& database, Workload& workload, NodeUrl::Transport driver, std::string name)
    : database_(database),
      workload_(workload),
      name_(std::move(name)),
      loop_(database.events, database.dice) {
  loop_.clock.ppm = database.dice.between(-200, 200);
  net::HostConfig host;
  host.nodes.emplace_back().transport = driver;
  host.guarded = true;
  client::ClientConfig client;
  client.node_labels = {"database"};
  client.max_ttl = kTableMaxTtl;
  client.guard.on = client.waiting_line = true;
  client.guard.settings.deployment = core::Deployment("default");
  loop_.run([&] {
    host_.emplace(&loop_.handle, net::Configuration{host, client}).start();
    begin_job();
  });
}

Worker::~Worker() {
  loop_.run([this] { host_->close(); });
}

void Worker::kill() {
  loop_.is_dead = true;
  workload_.history.died(now(), name_);
}

void Worker::begin_job() {
  is_done_ = workload_.is_over;
  if (is_done_) return;
  job_ = workload_.next_job();
  client::LeaseEvents events;
  events.extended = [this](core::Instant until) {
    workload_.history.extended(token_.to_string(), loop_.clock.when(until.boot));
    check_stored(until);
  };
  events.lost = [this](const Error&) {
    workload_.history.ended(now(), token_.to_string(), verify::Ending::lost);
  };
  const auto done = [this, arrival = now()](const expected<client::Granted, Error>& result) {
    if (!result) return end_job();
    workload_.arrivals.push_back(arrival);
    on_granted(*result);
  };
  const auto call =
      host_->client().acquire({*LockName::make(job_.name), job_.options, job_.sharing}, done, events);
  if (!call) database_.fail("progress", call.error().message());
}

// Other callers of this process try to share the lock, so that their requests share a write.
void Worker::try_beside() {
  const auto held = std::make_shared<std::string>();  // the token, once granted
  client::LeaseEvents events;
  events.lost = [this, held](const Error&) { workload_.history.ended(now(), *held, verify::Ending::lost); };
  const auto done = [this, held, job = job_](const expected<client::Granted, Error>& granted) {
    if (!granted) return;
    const std::string token = *held = granted->token.to_string();
    workload_.history.granted(now(), name_, job.name, token, loop_.clock.when(granted->valid_until.boot));
    workload_.history.shared(token, static_cast<std::uint16_t>(job.sharing));
    loop_.post(now() + job.hold, [this, token, call = granted->call] {
      workload_.history.ended(now(), token, verify::Ending::released);
      host_->client().release(call, nullptr);
    });
  };
  const AcquireOptions tries{.ttl = core::ttl_of(job_.options), .wait = core::Millis{0}, .watchdog = false};
  if (!host_->client().acquire({*LockName::make(job_.name), tries, job_.sharing}, done, events))
    database_.fail("progress", "a try was refused");
}

void Worker::on_granted(const client::Granted& granted) {
  token_ = granted.token;
  const std::string token = token_.to_string();
  workload_.history.granted(now(), name_, job_.name, token, loop_.clock.when(granted.valid_until.boot));
  workload_.history.fenced(token, static_cast<std::uint64_t>(granted.fencing));
  workload_.history.shared(token, static_cast<std::uint16_t>(job_.sharing));
  check_stored(granted.valid_until);
  for (int i = 0; i < 3 && job_.sharing != core::Sharing::exclusive; ++i) try_beside();
  loop_.post(now() + job_.hold, [this, call = granted.call] {
    workload_.history.ended(now(), token_.to_string(), verify::Ending::released);
    host_->client().release(call, [this](Released, const client::Reports&) { end_job(); });
  });
}

// A lease that outlasts its row is a violation even if no other client takes advantage of it. After a
// restore, only the guard protects leases.
void Worker::check_stored(core::Instant valid_until) {
  const core::Micros until = loop_.clock.when(valid_until.boot);
  if (database_.was_restored || until <= now()) return;
  core::Millis stored{0};
  if (const auto found = database_.tables.rows.find(job_.name); found != database_.tables.rows.end()) {
    const Tables::Row& row = found->second;
    if (row.owner == token_.to_string()) stored = core::Millis{row.expires};
    if (const auto more = row.owner ? std::nullopt : record::read_more(row.more.value_or("")))
      for (const record::Holder& holder : more->holders)
        if (holder.token == token_) stored = holder.ends;
  }
  if (stored + core::Millis{1} < kEpoch + until)
    database_.fail("S2",
                   "the lease " + token_.to_string() + " outlasts its row, until " + verify::seconds(until));
}

void Worker::end_job() {
  loop_.post(now() + job_.pause, [this] { begin_job(); });
}

}  // namespace redlock::sim
