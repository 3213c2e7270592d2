#include "tests/release/cost/loopback.h"

#include <array>
#include <charconv>
#include <utility>

#include "lock/net/redis/barrier.h"
#include "lock/net/uv_host.h"
#include "lock/redis/guard_wire.h"
#include "tests/release/cost/counters.h"

namespace redlock::cost {
namespace {

constexpr core::Millis kMaxTtl{30000};
constexpr core::Micros kOffset{
    1'700'000'000'000'000};  // the nodes' clocks are ahead of the client's by this much
constexpr core::Micros kNodeTimeout{50000};

core::Mark mark_of(int node) {
  const auto id = static_cast<std::uint64_t>(node) + 1;
  return {{id, id}, {id + 100, id}, 0, {5, kMaxTtl, core::Deployment("cost")}};
}

client::ClientConfig configuration(int nodes, bool guarded) {
  client::ClientConfig config;
  // These labels are as long as real ones: a std::string must allocate memory for them.
  for (int i = 0; i < nodes; ++i)
    config.node_labels.push_back("redis-" + std::to_string(i) + ".example.org:6379");
  config.prefix = "lock:";
  config.max_ttl = kMaxTtl;
  config.guard.on = guarded;
  config.guard.settings.deployment = core::Deployment("cost");
  return config;
}

std::string bulk(std::string_view text) {
  return "$" + std::to_string(text.size()) + "\r\n" + std::string(text) + "\r\n";
}

// Returns INFO as Redis 7.0 sends it, with all lines in their order, so that parsing costs as much as with a
// real server.
std::string info(const std::string& history) {
  std::string text =
      "# Stats\r\ntotal_connections_received:12\r\ntotal_commands_processed:1234567\r\n"
      "instantaneous_ops_per_sec:1234\r\ntotal_net_input_bytes:123456789\r\ntotal_net_output_bytes:"
      "123456789\r\n"
      "total_net_repl_input_bytes:0\r\ntotal_net_repl_output_bytes:0\r\ninstantaneous_input_kbps:12.34\r\n"
      "instantaneous_output_kbps:12.34\r\ninstantaneous_input_repl_kbps:0.00\r\n"
      "instantaneous_output_repl_kbps:0.00\r\nrejected_connections:0\r\nsync_full:0\r\nsync_partial_ok:0\r\n"
      "sync_partial_err:0\r\nexpired_keys:12\r\nexpired_stale_perc:0.00\r\nexpired_time_cap_reached_count:"
      "0\r\n"
      "expire_cycle_cpu_milliseconds:1234\r\nevicted_keys:0\r\nevicted_clients:0\r\n"
      "total_eviction_exceeded_time:0\r\ncurrent_eviction_exceeded_time:0\r\nkeyspace_hits:123456\r\n"
      "keyspace_misses:123456\r\npubsub_channels:0\r\npubsub_patterns:0\r\npubsubshard_channels:0\r\n"
      "latest_fork_usec:0\r\ntotal_forks:0\r\nmigrate_cached_sockets:0\r\nslave_expires_tracked_keys:0\r\n"
      "active_defrag_hits:0\r\nactive_defrag_misses:0\r\nactive_defrag_key_hits:0\r\n"
      "active_defrag_key_misses:0\r\ntotal_active_defrag_time:0\r\ncurrent_active_defrag_time:0\r\n"
      "tracking_total_keys:0\r\ntracking_total_items:0\r\ntracking_total_prefixes:0\r\n"
      "unexpected_error_replies:0\r\ntotal_error_replies:12\r\ndump_payload_sanitizations:0\r\n"
      "total_reads_processed:1234567\r\ntotal_writes_processed:1234567\r\nio_threaded_reads_processed:0\r\n"
      "io_threaded_writes_processed:0\r\nreply_buffer_shrinks:12\r\nreply_buffer_expands:0\r\n\r\n"
      "# Replication\r\nrole:master\r\nconnected_slaves:0\r\nmaster_failover_state:no-failover\r\n"
      "master_replid:";
  text += history +
          "\r\nmaster_replid2:0000000000000000000000000000000000000000\r\nmaster_repl_offset:0\r\n" +
          "second_repl_offset:-1\r\nrepl_backlog_active:0\r\nrepl_backlog_size:1048576\r\n" +
          "repl_backlog_first_byte_offset:0\r\nrepl_backlog_histlen:0\r\n";
  return text;
}

std::string mark_answer(int node) {
  return "*3\r\n" + bulk(redis::format_mark(mark_of(node))) + "$-1\r\n$-1\r\n";
}

// Returns the reply to the Redis command TIME. Its length is always the same, so that a reply with a later
// time can overwrite it in place.
std::string time_answer(core::Micros time) {
  const std::string micros = std::to_string(time.count() % 1000000);
  return "*2\r\n" + bulk(std::to_string(time.count() / 1000000)) +
         bulk(std::string(6 - micros.size(), '0') + micros);
}

std::string info_answer(int node) {
  const std::string mark = redis::format_mark(mark_of(node));
  return bulk(info(mark.substr(mark.find(' ', mark.find(' ') + 1) + 1, 32) + "01234567"));
}

}  // namespace

Loopback::Loopback(int nodes, bool guarded) : guarded_(guarded), peers_(static_cast<std::size_t>(nodes)) {
  client_ = std::make_unique<client::Client>(*this, configuration(nodes, guarded));
  for (int i = 0; i < nodes; ++i) {
    Peer& peer = peers_[static_cast<std::size_t>(i)];
    const core::Node node = core::node_at(i);
    net::Pipeline::OnCheck on_check;
    if (guarded) on_check = [this, node](const core::Reading& reading) { client_->on_check(node, reading); };
    peer.pipeline = std::make_unique<net::Pipeline>(
        encoder_, kNodeTimeout,
        [this, node](const client::RequestTag& tag, const core::Reply& reply, std::string_view text) {
          client_->on_reply(node, tag, reply, text);
        },
        std::move(on_check));
    peer.mark = mark_answer(i);
    peer.info = info_answer(i);
    peer.pipeline->ask_by(redis::Sections::joined);
    client_->on_identified(node, mark_of(i).server);
    if (guarded) verify_now(node);
    client_->on_node_up(node);
  }
}

core::Instant Loopback::now() {
  return os::read_clocks();
}

core::Micros Loopback::wall() {
  return kOffset + clock();
}

// Stores the node's reply at once, and run() delivers it later. Every node grants every request.
void Loopback::send(core::Node node, client::RequestTag tag, const core::Request& request,
                    std::string_view key, core::Micros timeout_cap) {
  Peer& peer = peers_[static_cast<std::size_t>(core::index(node))];
  peer.pipeline->push(tag, request, key, timeout_cap);
  // Consecutive extensions share one reply, which lists no exception.
  if (peer.answers.empty()) peer.extensions = 0;
  peer.extensions =
      std::holds_alternative<core::ExtendRequest>(request) ? peer.extensions % core::kMaxBatch + 1 : 0;
  if (peer.extensions == 2) peer.answers.replace(peer.answers.size() - 4, 2, "*0");
  if (peer.extensions >= 2) return;

  const auto* acquire = std::get_if<core::AcquireRequest>(&request);
  const bool joins = std::holds_alternative<core::JoinRequest>(request);
  peer.answers += acquire != nullptr ? "+OK\r\n" : joins ? "*3\r\n:1\r\n:0\r\n:65535\r\n" : ":1\r\n";
  if (acquire != nullptr && acquire->proposal != core::kNoFencing) {
    std::array<char, 24> digits{};
    const auto end = std::to_chars(digits.data(), digits.data() + digits.size(), acquire->proposal).ptr;
    (peer.answers += ':').append(digits.data(), end) += "\r\n";
  }
  peer.asked_for_votes = peer.asked_for_votes || core::is_vote(request);
}

void Loopback::verify_now(core::Node node) {
  const int i = core::index(node);
  const core::Instant sent = now();
  core::Verification found;
  found.server = mark_of(i).server;
  found.reading.sent = found.reading.received = sent;
  found.reading.node_time = kOffset + sent.boot;
  found.reading.master = true;
  found.reading.history = mark_of(i).history;
  found.reading.mark_state = core::MarkState::present;
  found.reading.mark = mark_of(i);
  client_->on_verified(node, &found);
}

void Loopback::flush(Peer& peer) {
  if (peer.pipeline->out().empty()) return;
  peer.pipeline->sent(clock());
  if (!guarded_ && peer.pipeline->out().ends_with(net::kBarrier))
    peer.answers += "*2\r\n$10\r\n1700000000\r\n$6\r\n123456\r\n";
  peer.pipeline->out().clear();
  if (!guarded_ || !std::exchange(peer.asked_for_votes, false)) return;
  if (time_at_ != clock()) {
    time_at_ = clock();
    time_ = time_answer(kOffset + time_at_);
  }
  (peer.answers += peer.mark).append(time_) += peer.info;
}

void Loopback::run() {
  for (;;) {
    if (std::exchange(turn_end_, false)) client_->on_iteration_end();
    bool busy = turn_end_;
    verifying_.swap(unverified_);
    for (const core::Node node : verifying_) verify_now(node);
    verifying_.clear();
    for (Peer& peer : peers_) {
      flush(peer);
      if (peer.answers.empty()) continue;
      busy = true;
      peer.decoder.feed(peer.answers);
      peer.answers.clear();
      while (peer.decoder.next(peer.pipeline->slot()) == redis::Decoder::Status::value) {
        ++commands_;
        REDLOCK_ASSERT(peer.pipeline->accept(clock()));
      }
    }
    if (!busy && !turn_end_) return;
  }
}

void Loopback::pass(core::Micros time) {
  let_pass(time);
  if (!wake_ || !core::passed(*wake_, now())) return;
  wake_.reset();
  client_->on_wake();
  run();
}

}  // namespace redlock::cost
