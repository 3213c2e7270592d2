#include "tests/admin/break/break_driver.h"

#include <sys/socket.h>
#include <uv.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <utility>

#include "admin/access/key_probe.h"
#include "admin/admin.h"
#include "admin/rules/replacement.h"

namespace redlock::admin {
namespace {

Millis uptime{1'000'000};
Millis test_began{0};
std::multimap<Millis, std::function<void()>> events;

core::Verification current_state(const NodeInMemory& node) {
  core::Verification found = node.state;
  core::Reading& reading = found.reading;
  reading.node_time = uptime + node.clock_offset;
  if (node.settles_until > BreakDriver::now()) {
    reading.settling = true;
    reading.settling_left = *node.settles_until - BreakDriver::now();
  }
  reading.sent = reading.received = os::read_clocks();
  return found;
}

class AdminInMemory : public NodeAdmin {
 public:
  explicit AdminInMemory(NodeInMemory& node) : node_(node) {}

  void read_key(const std::string& key, Done<NodeKey> done) override {
    reply(done, failed_key(Cause::timed_out, {}), [=, this] { return read(name_of(key)); });
  }
  void take_over(const std::string& key, const TakeOver& request, Done<TakenOver> done) override {
    reply(done, {false, failed_key(Cause::timed_out, {})}, [=, this]() -> TakenOver {
      ++node_.takeovers;
      if (node_.refuses_takeovers) return {false, failed_key(Cause::other, {})};
      const NodeKey before = read(name_of(key));
      const std::string token = request.token.to_string();
      if (before.time_left && before.owner != token && std::ranges::count(request.owners, before.owner) == 0)
        return {false, before};
      auto& stored = node_.keys[name_of(key)];
      stored = {token, std::max(stored.until, BreakDriver::now() + request.ttl)};
      return {true, before};
    });
  }
  void remove(const std::string& key, Token token, Done<bool> done) override {
    reply(done, false, [=, this, name = name_of(key)] {
      if (read(name).owner != token.to_string()) return true;
      node_.keys.erase(name);
      node_.freed[name] = BreakDriver::now();
      return true;
    });
  }
  void probe(bool /*guarded*/, Done<NodeProbe> done) override {
    NodeProbe failed;
    failed.fail(Cause::timed_out, {});
    reply(done, failed, [=, this] {
      ++node_.probes;
      NodeProbe answer;
      answer.found = current_state(node_);
      answer.lacks_tables = node_.lacks_tables;
      answer.role = node_.state.reading.master ? "master" : "replica";
      if (node_.on_probe) node_.on_probe(answer);
      return node_.refuses_probes ? failed : answer;
    });
  }
  void read_clock(Done<ClockAnswer> done) override {
    reply(done, {}, [] { return ClockAnswer{uptime}; });
  }
  void read_index(core::IndexRange range, Done<IndexPage> done) override {
    node_.index_pages.push_back(range.count);
    reply(done, {{}, Cause::timed_out}, [=, this]() -> IndexPage {
      if (node_.index_error != Cause::none) return {{}, node_.index_error};
      IndexPage page{node_.index};
      std::erase_if(page.entries, [&](const core::IndexEntry& entry) {
        const auto bucket = static_cast<int>(entry.token.low % core::IndexRange::kBuckets);
        return bucket < range.first || bucket >= range.first + range.count;
      });
      return page;
    });
  }
  void check_writes(Done<WriteError> done) override {
    done(node_.refuses_writes ? WriteError{Cause::other, kWriteError} : WriteError{});
  }
  void write_mark(const MarkOrder& order, Done<MarkAnswer> done) override {
    reply(done, {{}, false, Cause::timed_out, {}}, [=, this]() -> MarkAnswer {
      if (const auto answer = node_.on_mark ? node_.on_mark() : std::nullopt) return *answer;
      if (refuses_write()) return {{}, true, Cause::other, kWriteError};
      node_.marks.push_back(order);
      node_.marked_at = BreakDriver::now();
      node_.state.reading.mark_state = core::MarkState::present;
      node_.state.reading.mark = order.mark;
      if ((!order.reconfigure && !order.as_client) || order.settles_anew) node_.settles_until.reset();
      if (order.reconfigure) {
        if (!order.as_client) node_.state.voters = order.voters;
        node_.settles_until =
            std::max(node_.settles_until.value_or(0ms),
                     BreakDriver::now() + core::settle_time(order.mark.settings.max_ttl, order.grace));
      }
      return {core::OrderResult::done, true, Cause::none, {}};
    });
  }
  void write_voters(const core::Voters::Write& write, Done<Written> done) override {
    reply(done, {}, [=, this]() -> Written {
      if (refuses_write()) return {false, kWriteError};
      if (node_.state.voters != write.expected) return {};
      node_.state.voters = write.text;
      node_.listed_at.push_back(BreakDriver::now());
      return {true};
    });
  }
  void settle_for_ever(core::Micros now, Done<Written> done) override {
    reply(done, {}, [=, this]() -> Written {
      if (refuses_write()) return {false, kWriteError};
      node_.settles_until =
          std::chrono::floor<Millis>(now) - node_.clock_offset - test_began + core::kSettlesForEver;
      return {true};
    });
  }

  void describe(std::vector<HolderQuestion>, Done<std::vector<HolderAnswer>>) override { FAIL(); }
  void count_keys(Done<Size>) override { FAIL(); }
  void find_keys(const std::string&, const std::string&, Done<KeyPage>) override { FAIL(); }

 private:
  static constexpr const char* kWriteError = "MISCONF";

  bool refuses_write() {
    node_.refused_writes += node_.refuses_writes ? 1 : 0;
    return node_.refuses_writes;
  }
  static std::string name_of(const std::string& key) { return key.substr(key.find(':') + 1); }

  template <class Answer>
  void reply(const Done<Answer>& done, const Answer& timeout, const auto& execute) {
    if (!node_.hangs) return BreakDriver::at(BreakDriver::now() + node_.delay, [=] { done(execute()); });
    BreakDriver::at(BreakDriver::now() + 500ms, [=] { done(timeout); });
  }

  NodeKey read(const std::string& name) {
    NodeKey key;
    key.state = KeyState::free;
    const auto stored = node_.keys.find(name);
    if (stored == node_.keys.end() || stored->second.until <= BreakDriver::now()) return key;
    key.state = KeyState::held;
    key.owner = stored->second.owner;
    key.time_left = stored->second.until - BreakDriver::now();
    return key;
  }

  NodeInMemory& node_;
};

class LinkInMemory : public net::NodeLink {
 public:
  LinkInMemory(net::HostContext& shared, core::Node node, NodeInMemory& server)
      : NodeLink(shared, node), server_(server) {}

  void send(const client::RequestTag& tag, const core::Request& /*request*/, std::string_view /*key*/,
            core::Micros /*cap*/) override {
    server_.asked_at = BreakDriver::now();
    BreakDriver::at(BreakDriver::now() + server_.delay, [this, tag] {
      if (server_.on_verify) {  // the client has a guard
        core::Verification found = current_state(server_);
        server_.on_verify(found);
        client().on_check(node_, found.reading);
      }
      client().on_reply(node_, tag, {server_.reply}, {});
    });
  }
  void verify() override {
    if (!server_.on_verify) return;
    BreakDriver::at(BreakDriver::now() + 1ms, [this] {
      core::Verification found = current_state(server_);
      server_.on_verify(found);
      is_up() ? client().on_verified(node_, &found) : report_up(found.server, &found);
    });
  }
  void carry_out(const core::GuardOrder& order) override {
    MarkOrder same;
    same.mark = order.mark;
    same.reconfigure = order.settle;
    admin_.write_mark(same, [this](const MarkAnswer& answer) {
      client().on_order_result(node_, answer.result.value_or(core::OrderResult::failed));
    });
  }
  [[nodiscard]] bool idle() const override { return false; }
  void close() override { events.clear(); }

  void start() override {}
  void subscribe(core::Waiter) override {}
  void drop_needless() override {}
  void check_timers() override {}
  void deliver() override {}
  void flush() override {}
  void trim(std::string_view, const core::DeploymentSettings&) override {}
  void note_holder(const core::HolderNote&) override {}

 private:
  NodeInMemory& server_;
  AdminInMemory admin_{server_};
};

NodeInMemory& node_of(const NodeUrl& url) {
  return BreakDriver::nodes.at((url.tag.empty() ? url.port : std::stoul(url.tag)) - 1);
}

}  // namespace

Millis BreakDriver::now() {
  return uptime - test_began;
}

void BreakDriver::at(Millis time, std::function<void()> event) {
  events.emplace(time, std::move(event));
}

BreakDriver::BreakDriver() {
  using enum NodeUrl::Transport;
  for (const auto transport : {tcp, cluster, postgresql})
    add_backend(transport, [](net::NodeLink& /*link*/, const NodeUrl& url) -> std::unique_ptr<NodeAdmin> {
      return std::make_unique<AdminInMemory>(node_of(url));
    });
  net::add_component(
      postgresql,
      [](net::HostContext& shared, const NodeUrl& url, core::Node node) -> std::unique_ptr<net::NodeLink> {
        return std::make_unique<LinkInMemory>(shared, node, node_of(url));
      });
  deploy(3);
}

void BreakDriver::deploy(std::size_t count, const std::string& scheme) {
  test_began = uptime;
  events.clear();
  targets.clear();
  nodes.assign(count, {});
  options.nodes.clear();
  for (std::size_t n = 1; n <= count; ++n)
    options.nodes.push_back(scheme + "://" + (scheme == "postgresql" ? "user@" : "") +
                            "127.0.0.1:" + std::to_string(n) + "/" + std::to_string(n));
  for (std::size_t n = 0; n < count; ++n) {
    core::Verification& state = nodes[n].state;
    state.server = {1, n};
    state.reading.master = true;
    state.reading.history = {2, n};
    state.reading.mark_state = core::MarkState::present;
    state.reading.mark = {state.server, state.reading.history, 0, settings_of(options)};
  }
}

void BreakDriver::hold(const std::string& name, Millis ttl) {
  for (NodeInMemory& node : nodes) node.keys[name] = {"holder", now() + ttl};
  targets.push_back({*LockName::make(name), {"holder"}, {"holder"}});
}

std::vector<expected<Break, Error>> BreakDriver::break_all(const std::function<void(std::size_t)>& started) {
  return break_locks(options, targets, call, started).value();
}

Millis::rep BreakDriver::freed_at(const std::string& name) {
  std::vector<Millis> times;
  for (const NodeInMemory& node : nodes)
    if (node.freed.contains(name)) times.push_back(node.freed.at(name));
  return times.empty() ? -1 : std::ranges::min(times).count();
}

extern "C" {

// Takes precedence over the C library's function, also for libuv and std::chrono.
[[gnu::visibility("default")]] int clock_gettime(clockid_t /*clock*/, timespec* time) noexcept {
  *time = {uptime.count() / 1000, uptime.count() % 1000 * 1'000'000};
  return 0;
}

// The client's links to Redis stay down.
int __wrap_connect(int /*socket*/, const sockaddr* /*address*/, socklen_t /*size*/) {
  errno = ECONNREFUSED;
  return -1;
}

int __real_uv_run(uv_loop_t* loop, uv_run_mode mode);

// Instead of blocking, skips to the next timer or event.
int __wrap_uv_run(uv_loop_t* loop, uv_run_mode mode) {
  if (mode != UV_RUN_ONCE) return __real_uv_run(loop, mode);
  const int timeout = uv_backend_timeout(loop);
  Millis pause{timeout < 0 ? 100 : timeout};
  if (!events.empty()) pause = std::min(pause, events.begin()->first - BreakDriver::now());
  uptime += pause;
  while (!events.empty() && events.begin()->first <= BreakDriver::now())
    events.extract(events.begin()).mapped()();
  __real_uv_run(loop, UV_RUN_NOWAIT);
  return 1;
}
}

}  // namespace redlock::admin
