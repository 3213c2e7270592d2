#include "databases/sql/access/link.h"

#include <algorithm>
#include <utility>

#include "databases/sql/access/facts.h"
#include "lock/net/link/node_credentials.h"
#include "lock/os/clocks.h"
#include "redlock/name.h"

namespace redlock::sql {

using End = Outcome::End;

namespace {

constexpr std::size_t kMaxText = 300;
constexpr const char* kStandby = "the server is a standby or is read-only";
// A pooler would let other clients use the server connection that holds the lock.
constexpr const char* kPooled =
    "lock=session does not work through a connection pooler such as pgbouncer; connect directly to the "
    "database, or use lock=table";
constexpr const char* kRivals =
    "two different servers are writable, and could grant the same lock; stop the former primary, or remove "
    "an "
    "unrelated host from every client's URL";
// Creating the tables may take this many connect timeouts, because each table and index waits for the disk.
constexpr int kCreationTimeouts = 8;

// Makes a server's message safe for a log: printable, and in one line.
std::string one_line(std::string text) {
  std::replace(text.begin(), text.end(), '\n', ' ');
  return printable(text.substr(0, kMaxText));
}

}  // namespace

Link::Link(net::HostContext& shared, const NodeUrl& url, const Driver& driver, Events events)
    : shared_(shared),
      driver_(driver),
      events_(std::move(events)),
      log_(shared.log, url.label()),
      connections_(shared, url, driver),
      rivals_(connections_, *driver.dialect, rival_events()) {}

void Link::attempt() {
  Connection::Events events;
  events.ready = [this] { connections_.has_several_hosts() ? check_hosts() : read_facts(); };
  events.ended = [this](Cause cause, const std::string& text) { fail(cause, text); };
  events.notified = [this](std::string_view, std::string_view payload) { events_.notified(payload); };
  auto opened = connections_.open(std::move(events), [this](bool waits) { time_attempt(waits); });
  if (!opened) return go_down(Cause::not_connected, opened.error());
  connection_ = std::move(*opened);
  lacks_tables_ = creates_tables_ = false;
  time_attempt(connections_.has_provider());
}

// The connect timeout does not run while the attempt waits for a credentials provider, which has its own.
void Link::time_attempt(bool awaits_credentials) {
  const core::Micros now = os::transport_clock();
  awaits_credentials_ = awaits_credentials;
  deadline_.reset();
  if (!awaits_credentials) deadline_ = now + reconnect_.connect_timeout(connections_.timeout());
  events_.moved();
}

std::string Link::delay() const {
  return awaits_credentials_ && connection_ ? net::NodeCredentials::delay(shared_) : "";
}

const Statement& Link::facts() const {
  if (connections_.url().session_locks) return driver_.sessions->facts;
  return lacks_tables_ ? driver_.dialect->bare_facts : driver_.dialect->facts;
}

// Rules out a rival before anything is written, even the tables.
void Link::check_hosts() {
  connection_->execute(driver_.dialect->instance, {}, [this](const Outcome& outcome) {
    if (outcome.end != End::done) return refuse(outcome);
    auto instance = writable_instance(outcome);
    if (!instance) return fail(Cause::read_only, kStandby);
    deadline_.reset();  // the watch limits the wait for each host
    rivals_.start(std::move(*instance), failed_hosts_ % connections_.hosts().size());
    events_.moved();
  });
}

RivalWatch::Events Link::rival_events() {
  RivalWatch::Events events;
  events.cleared = [this] {
    time_attempt(false);
    read_facts();
  };
  events.found = [this](const std::string& host) { on_rival(host); };
  return events;
}

void Link::on_rival(const std::string& host) {
  // After a regular failover, the server in use is no longer writable. The next attempt finds that out.
  if (up_) return cut("the host " + host + " has become writable");
  failed_hosts_ = 0;
  failures_.clear();
  go_down(Cause::other, kRivals + (" (" + connections_.hosts().front().label() + " and " + host + ')'));
}

bool Link::leave_if_unwatched() {
  if (rivals_.is_current()) return false;
  cut("this process was paused, and has to check the other hosts again");
  return true;
}

// Reads the facts before any request, so that the guard knows the database. A client may only begin to use
// locks when the tables exist.
void Link::read_facts() {
  const bool session_locks = connections_.url().session_locks;
  if (session_locks && connection_->is_pooled()) return go_down(Cause::other, kPooled);
  const core::Instant sent = os::read_clocks();
  connection_->execute(facts(), {}, [this, sent](const Outcome& outcome) {
    if (outcome.end == End::refused && outcome.cause == Cause::missing && !lacks_tables_)
      return on_missing_tables();
    // The tables are locked. The connect timeout limits the wait.
    if (outcome.end == End::conflict && outcome.cause == Cause::timed_out) return read_facts();
    if (outcome.end != End::done) return refuse(outcome);
    const auto facts = facts_of(outcome, sent, os::read_clocks());
    if (!facts) return fail(Cause::protocol, "the server status query returned no valid result");
    if (const Row& row = outcome.rows.front(); row.size() > kFacts && row[kFacts])
      return fail(Cause::other, *row[kFacts]);
    if (!facts->reading.master && connections_.has_several_hosts()) return fail(Cause::read_only, kStandby);
    failed_hosts_ = 0;
    failures_.clear();
    if (!lacks_tables_ && !connections_.url().session_locks) restore_.on_tables_seen();
    tried_ = up_ = true;
    up_since_ = os::transport_clock();
    role_.connected(up_since_);
    deadline_.reset();
    log_.connected({}, {});
    events_.up(*facts);
  });
}

void Link::on_missing_tables() {
  lacks_tables_ = connections_.read_only();
  if (lacks_tables_) return read_facts();
  const core::Micros now = os::transport_clock();
  if (!restore_.allows_creation(now)) return fail(Cause::not_connected, RestoreWait::kReason);
  if (!std::exchange(creates_tables_, true)) {
    deadline_ = now + kCreationTimeouts * connections_.timeout();
    events_.moved();
  }
  create_tables(*connection_, driver_, [this](const Outcome& created) {
    created.end == End::done ? read_facts() : refuse(created);
  });
}

void Link::refuse(const Outcome& outcome) {
  if (outcome.end != End::unknown) fail(outcome.cause, outcome.text);  // otherwise `ended` follows
}

// Tries the next host, if there is one. An attempt to connect has failed only when all hosts have failed.
void Link::fail(Cause cause, const std::string& text) {
  if (up_ || !connections_.has_several_hosts()) return go_down(cause, text);
  const NodeUrl& url = connections_.url();
  failures_ += (failures_.empty() ? "" : "; ") + NodeUrl::Endpoint{url.host, url.port}.label() + ": " + text;
  connections_.use_next_host();
  if (++failed_hosts_ % connections_.hosts().size() == 0) return go_down(cause, std::exchange(failures_, {}));
  drop_connection();
  deadline_ = os::transport_clock();
  events_.moved();
}

bool Link::leave_standby() {
  if (connections_.has_several_hosts()) {
    cut(kStandby);
  } else if (const core::Micros now = os::transport_clock(); up_ && role_.must_reconnect(now)) {
    deadline_ = now;  // the caller first passes on the server's own answer
    events_.moved();
  }
  return connections_.has_several_hosts();
}

std::optional<core::Micros> Link::deadline() const {
  const auto of_rivals = rivals_.deadline();
  return of_rivals ? std::min(*of_rivals, deadline_.value_or(*of_rivals)) : deadline_;
}

void Link::expire(core::Micros now) {
  rivals_.expire(now);
  if (closed_ || !deadline_ || now < *deadline_) return;
  deadline_.reset();
  if (!connection_) return attempt();
  if (up_) return cut(kStandby);
  reconnect_.timed_out();
  fail(Cause::connecting,
       creates_tables_ ? "timed out creating the lock tables" : "no response within the connect timeout");
}

void Link::cut(const std::string& why) {
  if (connection_) go_down(Cause::not_connected, why);
}

void Link::go_down(Cause cause, const std::string& text) {
  const core::Micros now = os::transport_clock();
  const std::string why = one_line(text);
  const bool was_up = std::exchange(up_, false);
  tried_ = true;
  if (was_up) reconnect_.connected();
  drop_connection();
  events_.down(cause, why, was_up);
  const std::uint64_t jitter = shared_.random.bits();
  const core::Millis wait =
      was_up ? reconnect_.after_loss(now - up_since_, jitter) : reconnect_.after_failure(jitter);
  deadline_ = now + std::max(wait, core::Millis{1});
  log_.down((was_up ? "connection lost: " : "") + why, wait, now);
  events_.moved();
}

void Link::drop_connection() {
  rivals_.stop();
  if (connection_) connections_.close(std::move(connection_));
}

void Link::close() {
  closed_ = true;
  up_ = false;
  deadline_.reset();
  drop_connection();
}

}  // namespace redlock::sql
