#include "agent/server/key_search.h"

#include <algorithm>
#include <utility>

#include "admin/admin.h"
#include "admin/base/pattern.h"
#include "lock/core/api/lock_request.h"
#include "redlock/node_url.h"

namespace redlock::agent {

struct KeySearch::Call {
  std::string pattern;
  Done done;
  Step step;
  std::vector<bool> awaited;
  std::size_t usable = 0;  // nodes that were complete before, or have sent a page that counts
  std::string problems{};
  bool is_denied = false;
};

KeySearch::KeySearch(net::UvHost& host, ClientOptions client) : client_(std::move(client)) {
  for (const std::string& text : client_.nodes) {
    const NodeUrl url = *parse_node_url(text);
    const core::Node node = core::node_at(static_cast<int>(nodes_.size()));
    nodes_.push_back({url.label(), admin::make_node_admin(host, node, url, client_)});
  }
}

void KeySearch::step(const std::string& start, Position position, Done done) {
  position.resize(nodes_.size());
  const auto call = call_ = std::make_shared<Call>(
      Call{admin::key_pattern(client_.prefix + start), std::move(done), {{}, std::move(position)}, {}});
  for (const Place& place : call->step.next) {
    call->awaited.push_back(!place.is_complete);
    call->usable += place.is_complete ? 1 : 0;
  }
  for (std::size_t n = 0; n < nodes_.size() && call_ == call; ++n) ask(n);
}

// The probe follows the page on the same connection, so it shows any loss of data before the page was read.
void KeySearch::ask(std::size_t node) {
  if (!call_ || !call_->awaited[node] || std::exchange(nodes_[node].is_busy, true)) return;
  struct Answers {
    admin::KeyPage page;
    admin::NodeProbe probe;
    int missing = 2;
  };
  const auto answers = std::make_shared<Answers>();
  const auto on_answer = [this, node, answers, asking = std::weak_ptr(call_)] {
    if (--answers->missing > 0) return;
    nodes_[node].is_busy = false;
    if (asking.lock() != call_ || !call_) return ask(node);
    on_page(*call_, node, answers->page, answers->probe);
    decide();
  };
  admin::NodeAdmin& admin = *nodes_[node].admin;
  admin.find_keys(call_->pattern, call_->step.next[node].from, [answers, on_answer](admin::KeyPage page) {
    answers->page = std::move(page);
    on_answer();
  });
  admin.probe(client_.guard.enabled, [answers, on_answer](admin::NodeProbe probe) {
    answers->probe = std::move(probe);
    on_answer();
  });
}

void KeySearch::on_page(Call& call, std::size_t node, const admin::KeyPage& page,
                        const admin::NodeProbe& probe) const {
  call.awaited[node] = false;
  const auto fail = [&](const std::string& why) { call.problems += "; " + nodes_[node].label + ": " + why; };
  if (page.cause != Cause::none) {
    call.is_denied = call.is_denied || page.cause == Cause::permission;
    return fail(admin::message_of(page.cause, page.text));
  }
  if (!probe.known()) return fail(admin::message_of(probe.cause, probe.text));
  Place& place = call.step.next[node];
  // A node that is out of memory refuses writes, but still has its keys.
  admin::NodeProbe readable = probe;
  readable.write_error = {};
  const admin::GuardState state = admin::state_of(readable, client_);
  if (state != admin::GuardState::ready && state != admin::GuardState::off) {
    place = {};
    return fail(std::string(to_string(state)));
  }
  const core::Mark source{probe.found.server, probe.found.reading.history, probe.found.reading.lost, {}};
  const auto is_alias = [&](const Place& other) {
    return &other != &place && source.server.known() && other.source.server == source.server;
  };
  if (std::ranges::any_of(call.step.next, is_alias)) return fail("the same server as another node");
  ++call.usable;
  if (!place.from.empty() && place.source != source) {
    place = {};
    return;
  }
  // Clients pass a whole reply to DEL, which takes a limited number of keys. This page is then read again.
  std::set<std::string> names = call.step.names;
  for (const std::string& key : page.keys)
    names.insert(key.substr(std::min(client_.prefix.size(), key.size())));
  if (!call.step.names.empty() && names.size() > core::kMaxNames) return;
  call.step.names = std::move(names);
  place = {page.next, source, page.next.empty()};
}

void KeySearch::decide() {
  const std::size_t needed = nodes_.size() - nodes_.size() / 2;
  const auto awaited = static_cast<std::size_t>(std::ranges::count(call_->awaited, true));
  if (call_->usable < needed && call_->usable + awaited >= needed) return;
  const auto call = std::exchange(call_, nullptr);
  if (call->usable < needed && call->is_denied)
    return call->done(unexpected<std::string>(
        "NOPERM the agent's user is not allowed to search for locks; add +scan to its ACL" + call->problems));
  if (call->usable < needed)
    return call->done(unexpected<std::string>("NOQUORUM too few nodes can be searched" + call->problems));
  const auto complete = std::ranges::count_if(call->step.next, &Place::is_complete);
  call->step.is_last = std::cmp_greater_equal(complete, needed);
  call->done(std::move(call->step));
}

}  // namespace redlock::agent
