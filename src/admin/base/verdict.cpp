// Finds out who holds a lock, and what is abnormal about its keys. Only a quorum of all configured nodes can
// tell who holds the lock: silent nodes may store any key.
//
// Inspection::faults lists states that no client leaves behind:
// - a key that never expires
// - a key of another type than a lock's
// - votes that are split so that nobody has the lock
//
// It is normal if a minority of the nodes has the key of another owner. The key may come from a failed
// attempt, and will be removed soon.
#include "admin/base/verdict.h"

#include <algorithm>
#include <limits>
#include <map>
#include <string>
#include <utility>

#include "admin/base/shared_lock.h"
#include "redlock/name.h"

namespace redlock::admin {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kForever = milliseconds::max();

bool holds_vote(const NodeKey& key) {
  return key.state == KeyState::held || key.state == KeyState::no_expiry;
}

bool silent(const NodeKey& key) {
  return key.state == KeyState::unreachable || key.state == KeyState::refused;
}

void refuse(NodeKey& key, Cause cause, const std::string& text) {
  key.state = KeyState::refused;
  key.cause = cause;
  key.text = text;
}

// For each owner: the remaining TTL of its key or share on each node that has it, the longest first.
// Owners are told apart by token and by the number of their permit, which is 0 if they have none.
using Votes = std::map<std::pair<std::string, int>, std::vector<milliseconds>>;

Votes count(const std::vector<NodeKey>& nodes, bool only_shares) {
  Votes votes;
  for (const auto& key : nodes) {
    for (const Holder& holder : key.holders) votes[{holder.token, holder.permit}].push_back(holder.time_left);
    if (!only_shares && holds_vote(key) && key.holders.empty())
      votes[{key.owner, 0}].push_back(key.time_left.value_or(kForever));
  }
  for (auto& [owner, ttls] : votes) std::sort(ttls.rbegin(), ttls.rend());
  return votes;
}

void name_faults_of_nodes(Inspection& inspection) {
  for (const auto& key : inspection.nodes) {
    if (key.state == KeyState::no_expiry)
      inspection.faults.push_back(key.node +
                                  ": the key never expires (PTTL -1), so it was not set by a lock client; "
                                  "this node cannot grant the lock until the key is deleted");
    if (key.state == KeyState::wrong_type)
      inspection.faults.push_back(
          key.node + ": the key is of type " + key.type +
          ", so it is not a lock; this node cannot grant the lock until the key is deleted");
  }
}

void name_split(Inspection& inspection, const Votes& votes, std::size_t free) {
  std::string line = "split votes:";
  for (const auto& [owner, ttls] : votes)
    line += " " + std::to_string(ttls.size()) + " for " + printable(owner.first) + ",";
  inspection.faults.push_back(line + " " + std::to_string(free) + " free; nobody holds the lock");
}

// Lists the clients that hold a shared lock on a majority of the nodes. Their `time_left` says how long each
// one still has that majority.
void set_holders(Inspection& inspection, std::size_t quorum) {
  for (const auto& [who, ttls] : count(inspection.nodes, true))
    if (ttls.size() >= quorum) inspection.holders.push_back({who.first, who.second, ttls[quorum - 1]});
  std::stable_sort(inspection.holders.begin(), inspection.holders.end(),
                   [](const Holder& a, const Holder& b) { return a.time_left > b.time_left; });
}

}  // namespace

void set_shares(NodeKey& key, std::vector<Holder> holders) {
  std::sort(holders.begin(), holders.end(),
            [](const Holder& a, const Holder& b) { return a.token < b.token; });
  key.owner.clear();
  for (const Holder& holder : holders) key.owner += (key.owner.empty() ? "" : " ") + holder.token;
  key.holders = std::move(holders);
}

// The key of a shared lock stores for each holder when its share ends, by the node's clock. The client does
// not know that clock. But it knows how long the key still lives, and the key expires together with the last
// share. So a share that ends 2 s before the last one lives 2 s less than the key.
void read_owner(NodeKey& key, const std::string& value, milliseconds ttl) {
  key.owner = value;
  key.state = ttl < milliseconds{0} ? KeyState::no_expiry : KeyState::held;
  if (key.state == KeyState::held) key.time_left = ttl;
  const auto records = redis::read_shared_lock(key.owner);
  if (records.empty()) return;
  std::vector<Holder> holders;
  milliseconds latest{0};
  for (const auto& record : records) latest = std::max(latest, record.ends);
  for (const auto& record : records) {
    const milliseconds left = record.ends - latest + ttl;
    const int permit = record.share == core::Share::reader ? 0 : static_cast<int>(record.share);
    if (left > milliseconds{0}) holders.push_back({record.token.to_string(), permit, left});
  }
  set_shares(key, std::move(holders));
}

void read_key(const std::vector<redis::Value>& values, NodeKey& key) {
  using Type = redis::Value::Type;
  if (values.size() != kInspectReplies) return refuse(key, Cause::protocol, "unexpected reply");
  const redis::Value& type = values[0];
  const redis::Value& owner = values[1];
  const redis::Value& ttl = values[2];
  for (const auto* value : {&type, &ttl}) {
    if (value->type == Type::error)
      return refuse(key, redis::cause_of_error(value->text), redis::clean_text(value->text));
  }
  if (type.type != Type::status || ttl.type != Type::integer)
    return refuse(key, Cause::protocol, "unexpected reply");
  // The node ran PTTL after TYPE and GET. If PTTL found no key, the lock is free now, whatever the other two
  // returned.
  if (ttl.integer == -2) {
    key.state = KeyState::free;
    return;
  }
  if (owner.type == Type::error && redis::cause_of_error(owner.text) != Cause::wrong_type)
    return refuse(key, redis::cause_of_error(owner.text), redis::clean_text(owner.text));
  if (owner.type != Type::bulk) {
    key.state = owner.type == Type::error ? KeyState::wrong_type : KeyState::free;
    if (key.state == KeyState::wrong_type) key.type = redis::clean_text(type.text);
    return;
  }
  read_owner(key, owner.text, milliseconds{ttl.integer});
}

bool expected_owner(const NodeKey& key, const std::vector<std::string>& owners) {
  if (key.holders.empty()) return std::find(owners.begin(), owners.end(), key.owner) != owners.end();
  return std::all_of(key.holders.begin(), key.holders.end(), [&](const Holder& holder) {
    return std::any_of(owners.begin(), owners.end(), [&](const std::string& owner) {
      return owner.find(holder.token) != std::string::npos;
    });
  });
}

void set_verdict(Inspection& inspection) {
  const auto& nodes = inspection.nodes;
  const std::size_t quorum = nodes.size() / 2 + 1;
  const auto number_of = [&](auto&& what) {
    return static_cast<std::size_t>(std::count_if(nodes.begin(), nodes.end(), what));
  };
  const std::size_t free = number_of([](const NodeKey& key) { return key.state == KeyState::free; });
  const std::size_t unheard = number_of(silent);
  const Votes votes = count(nodes, false);

  name_faults_of_nodes(inspection);
  set_holders(inspection, quorum);
  if (!inspection.holders.empty()) {
    inspection.verdict = Verdict::held;
    inspection.owner = inspection.holders.front().token;
    inspection.time_left = inspection.holders.front().time_left;
    return;
  }
  std::size_t max_votes = 0;
  for (const auto& [owner, ttls] : votes) {
    max_votes = std::max(max_votes, ttls.size());
    if (ttls.size() < quorum) continue;
    inspection.verdict = Verdict::held;
    inspection.owner = owner.first;
    // `ttls` is sorted, the longest TTL first. So the owner has a quorum until entry number `quorum`
    // expires.
    if (const auto until = ttls[quorum - 1]; until != kForever) inspection.time_left = until;
    return;
  }
  if (free >= quorum) {
    inspection.verdict = Verdict::free;
  } else if (free + unheard < nodes.size() && max_votes + unheard < quorum) {
    inspection.verdict = Verdict::split;
    name_split(inspection, votes, free);
  } else {
    inspection.verdict = Verdict::uncertain;
  }
}

std::string_view to_string(KeyState state) {
  switch (state) {
    case KeyState::free:
      return "free";
    case KeyState::held:
      return "held";
    case KeyState::no_expiry:
      return "no expiry";
    case KeyState::wrong_type:
      return "wrong type";
    case KeyState::unreachable:
      return "unreachable";
    case KeyState::refused:
      return "refused";
  }
  return "?";
}

std::string_view to_string(Verdict verdict) {
  switch (verdict) {
    case Verdict::free:
      return "free";
    case Verdict::held:
      return "held";
    case Verdict::split:
      return "split";
    case Verdict::uncertain:
      return "uncertain";
  }
  return "?";
}

}  // namespace redlock::admin
