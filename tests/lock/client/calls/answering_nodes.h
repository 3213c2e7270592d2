// The fixture for longer exchanges: three nodes that grant every request, except for the locks in `taken`.
#pragma once

#include <array>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/lock/client/queueing_client.h"

namespace redlock::client::test {

inline constexpr core::Reply kNotConnected{core::ReplyKind::unknown, Cause::not_connected};

class AnsweringNodes : public QueueingClient {
 protected:
  static constexpr Token kForeignToken{9, 9};  // one that this client has not generated

  // Each letter is the name of a lock.
  static core::LockRequest request_for(const std::string& locks, const AcquireOptions& options = {}) {
    std::vector<LockName> names;
    for (const char name : locks) names.push_back(*LockName::make(std::string(1, name)));
    return {
        .name = names.front(), .options = options, .all = names.size() > 1 ? names : std::vector<LockName>()};
  }
  Caller& start(const std::string& locks, const AcquireOptions& options = {}) {
    return call(request_for(locks, options));
  }
  Caller& get(const std::string& locks, const AcquireOptions& options = {}) {
    Caller& caller = start(locks, options);
    serve();
    return caller;
  }
  Caller& read(const AcquireOptions& options = {}) { return call(options, core::Sharing::readers); }
  void cancel(const Caller& caller) {
    nodes->client->cancel(caller.call);
    nodes->finish_iteration();
  }
  void release(Caller& holder, TokenIs token = TokenIs::revealed) {
    holder.release(token);
    nodes->finish_iteration();
  }
  void make_without_queues() {
    make([](ClientConfig& config) { config.waiter = core::kNobody; });
  }

  // Answers the requests that have been sent so far.
  void answer_round() {
    nodes->finish_iteration();
    std::vector<Sent> open;
    std::vector<std::size_t> left;
    for (int i = 0; i < 3; ++i) left.push_back(nodes->outstanding(core::node_at(i)));
    for (auto one = nodes->sent.rbegin(); one != nodes->sent.rend(); ++one)
      if (std::size_t& count = left.at(static_cast<std::size_t>(core::index(one->node))); count > 0) {
        --count;
        open.insert(open.begin(), *one);
      }
    for (const Sent& one : open) nodes->answer(one.node, reply_to(one), text);
    nodes->finish_iteration();
  }
  void serve() {
    for (int rounds = 0; rounds == 0 || nodes->outstanding(core::node_at(2)) > 0; ++rounds) {
      ASSERT_LT(rounds, 20);
      answer_round();
    }
  }
  void pass(core::Micros time) {
    nodes->advance(time);
    serve();
  }
  // After 50 ms, all open requests to so many nodes time out.
  void hang(int count = 3) {
    nodes->advance(50ms);
    for (int i = 0; i < count; ++i)
      while (nodes->answer(core::node_at(i), kTimedOut)) nodes->finish_iteration();
  }
  // A node reports that it has freed this lock.
  void lose(char lock) {
    const Token token = latest<core::AcquireRequest>(lock).token;
    nodes->event(
        [&](Client& client) { client.on_lost(core::node_at(0), std::string("lock:") + lock, token, ""); });
  }
  // The holder of this lock releases it, and the nodes hand it to this client.
  void set_free(char lock) {
    taken.erase(lock);
    const core::EnterRequest entry = latest<core::EnterRequest>(lock);
    for (int i = 0; i < 3; ++i)
      nodes->event([&](Client& client) {
        client.on_hand_over(core::node_at(i), std::string("lock:") + lock,
                            {entry.token, entry.heartbeat, core::kNoFencing}, nullptr);
      });
    nodes->finish_iteration();
  }
  // Lets the nodes give this reply to requests of one kind for one lock.
  template <class Kind>
  void refuse(char lock, const core::Reply& refusal) {
    alter = [=, earlier = alter](const Sent& one, core::Reply& reply) {
      if (earlier) earlier(one, reply);
      if (one.is<Kind>() && one.key.back() == lock) reply = refusal;
    };
  }
  // From now on, only the first node grants attempts. In the queues, all name the same holder.
  void split_votes() {
    alter = [](const Sent& one, core::Reply& reply) {
      if (one.is<core::EnterRequest>() || one.node != core::node_at(0)) reply.kind = core::ReplyKind::held;
      reply.holder = 9;
    };
  }

  // The kinds of the first node's requests for this lock, such as "acquire remove".
  [[nodiscard]] std::string requests_for(char lock) const {
    static constexpr std::array kKinds{"acquire", "count", "extend", "raise", "enter",
                                       "remove",  "keep",  "join",   "look",  "guest"};
    std::string kinds;
    for (const Sent& one : nodes->sent)
      if (one.node == core::node_at(0) && one.key.back() == lock)
        (kinds += kinds.empty() ? "" : " ") += kKinds.at(one.request.index());
    return kinds;
  }
  // The locks of all such requests to the first node, in order.
  template <class Kind>
  [[nodiscard]] std::string locks_in() const {
    std::string locks;
    for (const Sent& one : nodes->sent)
      if (one.node == core::node_at(0) && one.is<Kind>()) locks += one.key.back();
    return locks;
  }
  template <class Kind>
  [[nodiscard]] Kind latest(char lock) const {
    return sent<Kind>().at(locks_in<Kind>().rfind(lock));
  }
  [[nodiscard]] core::Micros::rep millis_until(core::Instant end) const {
    return core::remaining(end, nodes->time) / 1ms;
  }
  // Whether the client has neither work nor timers.
  bool is_idle() {
    nodes->wake();
    return nodes->client->quiet() && !nodes->wake_wanted();
  }

  std::set<char> taken;
  std::function<void(const Sent&, core::Reply&)> alter;
  std::string text;  // of each reply

 private:
  // Later letters have larger fencing counters.
  core::Reply reply_to(const Sent& one) {
    core::Reply reply = taken.contains(one.key.back()) ? queued() : kGranted;
    reply.fencing = one.is<core::RaiseRequest>() ? 'z' * 1000 : one.key.back() * 1000;
    if (one.is<core::JoinRequest>()) reply.share = core::Share::reader;
    if (one.is<core::EnterRequest>()) {
      const core::Arrival asked = one.as<core::EnterRequest>().arrival;
      reply.node_time = nodes->time.boot;
      reply.arrival = asked != core::kNoArrival ? asked : reply.node_time.count();
    }
    if (alter) alter(one, reply);
    return reply;
  }
};

}  // namespace redlock::client::test
