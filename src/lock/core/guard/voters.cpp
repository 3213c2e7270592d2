// This is specified in docs/internals/protocol.md: "Which nodes vote"; rule S11.
#include "lock/core/guard/voters.h"

#include <algorithm>
#include <utility>

#include "lock/core/vote/quorum.h"

namespace redlock::core {

void Voters::read(Node node, ServerId server, const std::optional<std::string>& text, bool writable) {
  if (setup_.names.size() < 2) return;
  Copy& copy = copies_[node];
  if (!text) {
    copy.fresh = true;  // this node will never report a list, so do not wait for one
    return count_fresh();
  }
  const bool same = copy.known && copy.server == server && copy.text == *text;
  copy.writable = writable;
  copy.known = copy.fresh = true;
  count_fresh();
  if (same) return;
  copy.server = server;
  copy.text = *text;
  copy.record = parse_voters(*text);
  copy.later = !copy.record && !text->empty();
  // Another deployment may have used the server before.
  if (copy.record &&
      (copy.record->deployment != setup_.deployment || copy.record->list.nodes.size() != setup_.names.size()))
    copy.record.reset();
  find_list();
}

void Voters::expire(Node node) {
  if (std::exchange(copies_[node].fresh, false)) count_fresh();
}

void Voters::set_outdated(NodeSet nodes) {
  if (std::exchange(outdated_, nodes) != nodes) count_fresh();
}

void Voters::forget(Node node) {
  copies_[node] = {};
  count_fresh();
  find_list();
}

void Voters::count_fresh() {
  const bool any = !where([](const Copy& copy) { return copy.known; }).empty();
  undecided_ = any && fresh().count() < quorum_of(all().count());
}

bool Voters::names(Node node) const {
  const auto found = list_ ? place_by_name(node) : std::nullopt;
  return found && !list_->nodes[*found].leaving;
}

// After all nodes have lost their data, a new client may store a new list before the holder restores the old
// one. That is harmless if it has the same nodes.
bool Voters::allows_renewal(Node node) const {
  if (!list_) return true;
  const Copy& copy = at(node);
  if (undecided_ || unlisted_.has(node) || !copy.record) return false;
  // The address may lead to another node's server by now.
  if (const auto named = place_by_name(node); named && named != place(node)) return false;
  if (has_list(copy)) return !had_another_list_ || unlisted_.empty();
  return std::ranges::all_of(setup_.names, [&](const std::string& name) {
    const auto place = copy.record->list.find(name);
    return place && !copy.record->list.nodes[*place].leaving;
  });
}

// There is a list as soon as any copy has a record.
bool Voters::has_list(const Copy& copy) const {
  return copy.record && copy.record->list.id == list_->id;
}

// True if the copy was written for this run of the server, and since the last change of the list.
bool Voters::is_current(const Copy& copy) const {
  return has_list(copy) && copy.record->server == copy.server && copy.record->list.changes == list_->changes;
}

void Voters::find_list() {
  std::array<const VoterRecord*, kMaxNodes> records{};
  all().each([&](Node node) {
    if (at(node).record) records[position(node)] = &*at(node).record;
  });
  // Nodes may lose their copies, or get old ones back. So remember the newest list.
  const VoterList* const newest = newest_list(records);
  if (newest != nullptr && list_ && newest->id != list_->id) had_another_list_ = true;
  if (newest != nullptr && (!list_ || newest->id != list_->id || *newest > *list_)) list_ = *newest;
  unlisted_ = {};
  if (!list_) return;
  if (where([&](const Copy& copy) { return has_list(copy); }).count() >= quorum_of(all().count()))
    established_ = list_->id;
  all().each([&](Node node) {
    if (!at(node).known) return;
    const auto here = place(node);
    // If none of this client's names is on the list, it cannot look up a server that has no copy. It then
    // counts that server's votes.
    if (!here && !at(node).record && has_other_names()) return;
    if (!here || list_->nodes[*here].leaving) unlisted_.add(node);
    Copy& copy = copies_[node];
    if (is_current(copy) && here) copy.was = list_->nodes[*here];
  });
}

// Returns the position of this node in the list, or nothing if it is not on the list. A server without a
// current copy never gets a position that another server's current copy claims.
std::optional<std::size_t> Voters::place(Node node) const {
  if (is_current(at(node))) return at(node).record->place;
  const auto found = place_after_restart(node);
  const NodeSet others =
      where([&](const Copy& other) { return is_current(other) && other.record->place == found; });
  return others.empty() ? found : std::nullopt;
}

// Finds the position in the list for a node whose own copy is missing or out of date.
std::optional<std::size_t> Voters::place_after_restart(Node node) const {
  const Copy& copy = at(node);
  const bool same_run = has_list(copy) && copy.record->server == copy.server;
  auto found = same_run ? place_of_record(copy) : std::nullopt;
  if (!found && copy.was) found = place_of(*copy.was);
  if (!found) found = place_by_name(node);
  // A copy from before a restart may belong to another node, if the server was started with that node's data.
  // So trust it only as a last resort: if none of this client's names is on the list.
  if (!found && has_list(copy) && has_other_names()) found = place_of_record(copy);
  return found;
}

// The same name may lead to different servers on different hosts. So if two of this client's names belong to
// one node of the list, only that node's first name counts.
std::optional<std::size_t> Voters::place_by_name(Node node) const {
  const auto found = list_->find(name(node));
  if (!found) return std::nullopt;
  const VoterNode& there = list_->nodes[*found];
  const bool twice = std::any_of(setup_.names.begin(), setup_.names.end(), [&](const std::string& other) {
    return other != name(node) && there.has(other);
  });
  return twice && there.names.front() != name(node) ? std::nullopt : found;
}

// Which node of the list the server was when its copy was written, if that node is still on the list.
std::optional<std::size_t> Voters::place_of_record(const Copy& copy) const {
  return copy.record->place ? place_of(copy.record->list.nodes[*copy.record->place]) : std::nullopt;
}

std::optional<std::size_t> Voters::place_of(const VoterNode& then) const {
  for (std::size_t i = 0; i < list_->nodes.size(); ++i)
    if (list_->nodes[i].is_same_as(then)) return i;
  return std::nullopt;
}

// True if this client knows all nodes under names that are not on the list.
bool Voters::has_other_names() const {
  return std::none_of(setup_.names.begin(), setup_.names.end(),
                      [&](const std::string& name) { return list_->find(name).has_value(); });
}

std::optional<Voters::Write> Voters::write(Node node) const {
  const Copy& copy = at(node);
  if (!copy.writable || copy.later) return std::nullopt;
  if (!list_) return first_write(node);
  if (copy.record && !has_list(copy)) return std::nullopt;
  const auto here = place(node);
  // Do not write to a server that was never on the list: it may belong to somebody else. Nor write to a
  // server whose old copy names a node of the list that this client cannot confirm. A client that knows its
  // name will do that.
  if (!here && (!copy.record || place_of_record(copy))) return std::nullopt;
  if (!in_turn(node)) return std::nullopt;
  Write write{copy.text, format_voters({copy.server, here, setup_.deployment, with_our_names()})};
  if (write.text == write.expected) return std::nullopt;
  return write;
}

// Returns the list with this client's names for its nodes added. If none of these names is on the list yet,
// it adds all or none. With only some of them on the list, the client could no longer identify the other
// nodes after a restart, because place_after_restart() would stop trusting their old copies.
VoterList Voters::with_our_names() const {
  VoterList list = *list_;
  bool all_fit = true;
  all().each([&](Node node) {
    const auto here = place(node);
    const bool replaced = is_current(at(node)) && !here;
    if (replaced || list.find(name(node))) return;
    if (here && !list.nodes[*here].leaving && list.nodes[*here].names.size() < VoterList::kMaxNames) {
      list.nodes[*here].names.push_back(name(node));
    } else {
      all_fit = false;
    }
  });
  if (list == *list_ || (!all_fit && has_other_names())) return *list_;
  ++list.additions;
  return list;
}

// Writes the first copy of a new list. If two clients with different lists do this at once, only one list may
// spread. So everybody writes the nodes in the order of their server ids, and a client stops where it finds
// another list. The first node that both clients have decides.
std::optional<Voters::Write> Voters::first_write(Node node) const {
  if (!in_turn(node)) return std::nullopt;
  VoterRecord record{at(node).server, position(node), setup_.deployment, {}};
  record.list.id = at(node).server.high ^ at(node).server.low;  // random, like all ids of servers
  for (const std::string& name : setup_.names) record.list.nodes.push_back({{name}, false});
  return Write{at(node).text, format_voters(record)};
}

// True if all nodes before this one have the list, or if most nodes have it. A new list also waits until all
// nodes were read. See first_write().
bool Voters::in_turn(Node node) const {
  const NodeSet have = where([&](const Copy& copy) { return has_list(copy); });
  if (have.count() >= quorum_of(all().count())) return true;
  // A node that was never reached may come first. That must not keep a holder from restoring an established
  // list.
  const bool is_new = !list_ || established_ != list_->id;
  const NodeSet before =
      where([&](const Copy& copy) { return copy.known ? copy.server < at(node).server : is_new; });
  return (before - have).empty();
}

}  // namespace redlock::core
