#include "tests/model/tables/database.h"

#include <algorithm>
#include <iostream>
#include <utility>

#include "databases/record/record_text.h"
#include "databases/sql/database_node.h"
#include "lock/net/link/node_link.h"
#include "tests/support/verify/history.h"

namespace redlock::sim {

// The state of a connection. It lasts until the end of the simulation, since statements may still be in
// flight.
struct Wire {
  VirtualLoop& loop;
  sql::Connection::Events events;
  std::size_t number = 0;
  std::deque<sql::Connection::Done> pending{};
  std::string channel{};
  std::string server{};      // the identity of the first tables that the connection used
  core::Micros executed{0};  // when the latest statement is executed
  core::Micros answered{0};  // when its reply arrives
  bool client_hears = true;
  bool server_hears = true;
  bool is_closed = false;
};

namespace {

using End = sql::Outcome::End;

Database* database = nullptr;  // Driver::connect has no argument for it

core::Micros extra_delay() {
  return database->dice.chance(database->faults.delay) ? database->dice.skewed(database->faults.max_delay)
                                                       : core::Micros{0};
}

core::Micros one_way() {
  return database->dice.between(database->round_trip * 19 / 40, database->round_trip * 21 / 40) +
         extra_delay();
}

void disconnect(Wire& wire) {
  wire.client_hears = false;
  wire.loop.post(database->events.now() + one_way(), [&wire] {
    for (; !wire.is_closed && !wire.pending.empty(); wire.pending.pop_front())
      wire.pending.front()({End::unknown, Cause::disconnected});
    if (!std::exchange(wire.is_closed, true)) wire.events.ended(Cause::disconnected, "connection reset");
  });
}

// `json` is an array of [channel, payload].
void publish(const std::string& json) {
  for (const auto& listener : database->wires) {
    const auto at = listener->channel.empty() ? std::string::npos : json.find(listener->channel);
    if (at == std::string::npos || database->dice.chance(database->faults.lost_message)) continue;
    const std::size_t begin = json.find(",\"", at) + 2;
    listener->loop.post(database->events.now() + one_way(),
                        [&wire = *listener, payload = json.substr(begin, json.find('"', begin) - begin)] {
                          if (wire.client_hears) wire.events.notified(wire.channel, payload);
                        });
  }
}

// Only new clients get a veto. The others must hold back even if the restore cannot be detected.
sql::Outcome during_restore(const Wire& wire, const sql::Statement& statement) {
  if (statement.text == "create") database->fail("restore", "a client created the tables during a restore");
  if (statement.text != "creation_veto") return {End::refused, Cause::missing};
  sql::Outcome veto{End::done};
  if (!wire.loop.has_seen_tables) veto.rows.push_back({"a restore is running"});
  return veto;
}

// `began` is the server's clock when it received the statement.
sql::Outcome commit(Wire& wire, const sql::Statement& statement, const sql::Parameters& parameters,
                    core::Micros began) {
  ++database->statements;
  if (database->is_restoring) return during_restore(wire, statement);
  if (database->dice.chance(database->faults.conflict)) return {End::conflict};
  if (statement.text == "creation_veto") {  // outside a restore, the tables exist
    sql::Outcome exist{End::done};
    exist.rows.emplace_back(1);
    return exist;
  }
  if (wire.server.empty() && statement.text == "facts") wire.server = database->tables.server;
  const bool is_current =
      statement.text == "read" && database->sends_messages && !database->reads_clock_early;
  sql::Outcome outcome =
      database->tables.execute(statement, parameters, is_current ? database->clock() : began);
  if (database->traces)
    std::cout << verify::seconds(database->events.now()) << " connection " << wire.number << ": "
              << statement.text << '\n';
  const auto* key = outcome.changed == 0 ? nullptr : std::get_if<sql::Bytes>(&parameters.front());
  if (key == nullptr) return outcome;
  const Tables::Row& row = database->tables.rows.at(key->bytes);
  if (database->traces)
    std::cout << "  " << key->bytes << ": " << row.owner.value_or("-") << " until " << row.expires
              << ", fence " << row.fence << ' ' << row.more.value_or("\n");
  const auto more = record::read_more(row.more.value_or(""));
  if (!more || (row.owner && !more->holders.empty()))
    database->fail("format", statement.text + " left an invalid row:\n" + *row.more);
  if (!takes_source(statement)) return outcome;
  if (wire.server != database->tables.server)
    database->fail("source", statement.text + " stored a row that was read before a restore");
  if (const auto* messages = std::get_if<std::string>(&parameters.at(parameters.size() - 2));
      messages != nullptr && messages->starts_with("[["))
    publish(*messages);
  return outcome;
}

class SimulatedConnection final : public sql::Connection {
 public:
  explicit SimulatedConnection(Wire& wire) : wire_(wire) {
    if (database->events.now() < database->down_until) disconnect(wire);
    wire.loop.post(database->events.now() + one_way() + one_way(), [&wire] {
      if (wire.client_hears) wire.events.ready();
    });
  }

  void execute(const sql::Statement& statement, sql::Parameters parameters, Done done) override {
    wire_.pending.push_back(std::move(done));
    const core::Micros now = wire_.loop.now();
    const core::Micros sent = database->sends_messages ? now : std::max(now, wire_.answered);
    const core::Micros arrived = std::max(sent + one_way(), wire_.executed);
    wire_.executed = arrived + extra_delay();
    wire_.answered = std::max(wire_.executed + one_way(), wire_.answered);
    database->events.at(wire_.executed, [&wire = wire_, &statement, parameters = std::move(parameters),
                                         arrived, answered = wire_.answered] {
      if (wire.server_hears) reply(wire, answered, commit(wire, statement, parameters, kEpoch + arrived));
    });
    if (database->dice.chance(database->faults.silence)) wire_.client_hears = false;
    if (!database->dice.chance(database->faults.disconnect)) return;
    wire_.server_hears = wire_.server_hears && database->dice.coin();
    disconnect(wire_);
  }

  bool listen(std::string_view channel, Done done) override {
    static const sql::Statement kListen{"listen"};
    if (!database->sends_messages) return false;
    wire_.channel = channel;
    execute(kListen, {}, std::move(done));
    return true;
  }

  void close(std::function<void()> closed) override {
    wire_.is_closed = true;
    wire_.client_hears = false;
    wire_.loop.closing.push_back(std::move(closed));
  }

 private:
  static void reply(Wire& wire, core::Micros time, sql::Outcome outcome) {
    wire.loop.post(time, [&wire, outcome = std::move(outcome)]() mutable {
      if (!wire.client_hears) return;
      if (outcome.changed != 0) wire.loop.has_seen_tables = true;
      const Done done = std::move(wire.pending.front());
      wire.pending.pop_front();
      done(std::move(outcome));
    });
  }

  Wire& wire_;
};

std::unique_ptr<sql::Connection> open_wire(uv_loop_t* loop, const NodeUrl& /*url*/, const TlsOptions& /*tls*/,
                                           sql::Connection::Events events, sql::Access /*access*/) {
  auto& wires = database->wires;
  wires.push_back(std::make_shared<Wire>(Wire{VirtualLoop::of(loop), std::move(events), wires.size()}));
  return std::make_unique<SimulatedConnection>(*wires.back());
}

template <const sql::Dialect& dialect>
std::unique_ptr<net::NodeLink> make_node(net::HostContext& shared, const NodeUrl& url, core::Node node) {
  static const sql::Driver driver{.dialect = &dialect, .connect = open_wire};
  return std::make_unique<sql::DatabaseNode>(shared, url, node, driver);
}

}  // namespace

Database::Database() {
  static const sql::Dialect kCurrent = simulated_dialect(true);
  static const sql::Dialect kOlder = simulated_dialect(false);
  net::add_component(kCurrentDriver, make_node<kCurrent>);
  net::add_component(kOlderDriver, make_node<kOlder>);
  database = this;
}

void Database::crash(core::Micros time) {
  down_until = events.now() + time;
  for (const auto& wire : wires)
    if (std::exchange(wire->server_hears, false)) disconnect(*wire);
}

void Database::restore(const Tables& backup, core::Micros time) {
  if (std::exchange(is_restoring, true)) return;
  was_restored = true;
  const std::string server = tables.server + "'";
  tables = backup;
  tables.server = server;
  events.after(time, [this] { is_restoring = false; });
}

void Database::fail(const std::string& rule, const std::string& what) {
  if (violation.empty()) violation = rule + ": at " + verify::seconds(events.now()) + ", " + what;
}

}  // namespace redlock::sim
