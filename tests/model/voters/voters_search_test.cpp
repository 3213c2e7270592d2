// Visits every order of events in which one of three nodes is replaced while two clients want a lock: A has
// the old list of nodes, B the new one. They must never hold it together (rules S1 and S11 in
// docs/internals/protocol.md).
//
// The events are: a client reads the nodes' lists, writes them, asks for a vote, or gives up; the person
// takes a step, sees all nodes or all but one, and perhaps stops half-way; and time passes. A key and a lease
// live for two ticks, and nodes settle for three. With REDLOCK_SEARCH_RESTARTS=1, a node also restarts and
// forgets its locks, at any time. The lists survive that: if most nodes forgot them, clients could only trust
// their own.
#include <gtest/gtest.h>

#include <array>
#include <bit>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "admin/rules/replacement.h"

namespace redlock::core {
namespace {

constexpr int kTtl = 2;
constexpr int kSettle = kTtl + 1;
constexpr int kForEver = 9;
constexpr int kServers = 4;  // node 2 is replaced by server 3
constexpr std::array<std::array<int, 3>, 2> kLists{{{0, 1, 2}, {0, 1, 3}}};

struct State {
  struct Server {
    std::uint8_t run = 1, text = 0, owner = 0, ttl = 0, settles = 0;
  };
  struct Client {
    std::array<std::uint8_t, 3> run{}, text{};  // what it read last; run 0: nothing yet
    std::uint8_t early = 0, counted = 0;        // nodes that gave a vote
    std::uint8_t left = 0;                      // until these votes end
  };
  std::array<Server, kServers> servers;
  std::array<Client, 2> clients;
  std::uint8_t gone = 0;  // ticks since the old node has left; 0: it has not
  std::uint8_t restarts = 0;
};
struct Hash {
  std::size_t operator()(const State& state) const {
    return std::hash<std::string_view>()({reinterpret_cast<const char*>(&state), sizeof state});
  }
};
struct Equal {
  bool operator()(const State& a, const State& b) const { return std::memcmp(&a, &b, sizeof a) == 0; }
};
static_assert(std::has_unique_object_representations_v<State>);

class Search {
 public:
  // `patient`: the person waits until the leases that counted the old node's vote have ended.
  explicit Search(bool patient, int restarts = 0) : patient_(patient) {
    State first;
    first.restarts = static_cast<std::uint8_t>(restarts);
    for (int i = 0; i < 3; ++i) {
      VoterRecord record{id(i, 1), static_cast<std::size_t>(i), Deployment("search"), {}};
      record.list.id = 1;
      for (int node = 0; node < 3; ++node) record.list.nodes.push_back({{name(node)}, false});
      first.servers[static_cast<std::size_t>(i)].text = intern(format_voters(record));
    }
    add(first);
  }

  // Returns whether both clients can hold the lock at once.
  bool finds_two_holders() {
    while (!open_.empty() && !two_holders_) {
      const State state = open_.back();
      open_.pop_back();
      expand(state);
    }
    return two_holders_;
  }
  [[nodiscard]] std::size_t states() const { return seen_.size(); }

 private:
  static ServerId id(int server, int run) {
    return {static_cast<std::uint64_t>(server) + 1, static_cast<std::uint64_t>(run)};
  }
  static std::string name(int server) { return "n" + std::to_string(server); }
  std::uint8_t intern(const std::string& text) {
    for (std::size_t i = 0; i < texts_.size(); ++i)
      if (texts_[i] == text) return static_cast<std::uint8_t>(i);
    EXPECT_LT(texts_.size(), 255U);
    texts_.push_back(text);
    return static_cast<std::uint8_t>(texts_.size() - 1);
  }

  // What a client concludes from the lists that it has read.
  struct Knowledge {
    bool undecided = false;
    std::uint8_t unlisted = 0;
    std::array<int, 3> writes{-1, -1, -1};
  };
  const Knowledge& knowledge(const State& state, std::size_t c) {
    const State::Client& client = state.clients[c];
    std::uint64_t key = c;
    for (std::size_t i = 0; i < 3; ++i)
      key = key << 16U | static_cast<std::uint64_t>(client.run[i] << 8 | client.text[i]);
    const auto [at, is_new] = known_.try_emplace(key);
    if (!is_new) return at->second;
    Voters voters({Deployment("search"), {name(kLists[c][0]), name(kLists[c][1]), name(kLists[c][2])}});
    for (std::size_t i = 0; i < 3; ++i)
      if (client.run[i] != 0)
        voters.read(node_at(static_cast<int>(i)), id(kLists[c][i], client.run[i]), texts_[client.text[i]],
                    true);
    Knowledge found{voters.undecided(), static_cast<std::uint8_t>(voters.unlisted().bits()), {-1, -1, -1}};
    for (std::size_t i = 0; i < 3; ++i)
      if (const auto write = voters.write(node_at(static_cast<int>(i))))
        found.writes[i] = intern(write->text);
    return known_[key] = found;
  }

  void add(State state) {
    for (std::size_t c = 0; c < 2; ++c) {
      State::Client& client = state.clients[c];
      if (client.early == 0 || knowledge(state, c).undecided) continue;
      client.counted |= static_cast<std::uint8_t>(client.early & ~knowledge(state, c).unlisted);
      client.early = 0;
    }
    const auto holds = [&](std::size_t c) { return std::popcount(state.clients[c].counted) >= 2; };
    two_holders_ = two_holders_ || (holds(0) && holds(1));
    if (seen_.insert(state).second) open_.push_back(state);
  }

  void expand(const State& state) {
    for (std::size_t c = 0; c < 2; ++c) {
      for (std::size_t i = 0; i < 3; ++i) {
        if (state.clients[c].run[i] == 0) read(state, c, {i});
        vote(state, c, i);
      }
      if (state.clients[c].run != std::array<std::uint8_t, 3>{}) read(state, c, {0, 1, 2});
      write(state, c);
      if (state.clients[c].left > 0) give_up(state, c);
    }
    for (std::size_t i = 0; i < kServers; ++i) restart(state, i);
    for (int silent = -1; silent < kServers; ++silent)
      for (const bool whole : {true, false}) replace(state, silent, whole);
    tick(state);
  }

  // A new client reads its nodes in any order. Later it verifies all of them every second.
  void read(State state, std::size_t c, const std::vector<std::size_t>& which) {
    State::Client& client = state.clients[c];
    for (const std::size_t i : which) {
      const State::Server& server = state.servers[static_cast<std::size_t>(kLists[c][i])];
      client.run[i] = server.run;
      client.text[i] = server.text;
    }
    const Knowledge& found = knowledge(state, c);
    for (const std::size_t i : which) {
      State::Server& server = state.servers[static_cast<std::size_t>(kLists[c][i])];
      const bool listed = !found.undecided && (found.unlisted >> i & 1U) == 0;
      if (server.settles == kForEver && listed) server.settles = kSettle;
    }
    add(state);
  }

  void write(State state, std::size_t c) {
    const std::array<int, 3> writes = knowledge(state, c).writes;
    for (std::size_t i = 0; i < 3; ++i) {
      State::Server& server = state.servers[static_cast<std::size_t>(kLists[c][i])];
      if (writes[i] >= 0 && server.text == state.clients[c].text[i])
        server.text = state.clients[c].text[i] = static_cast<std::uint8_t>(writes[i]);
    }
    add(state);
  }

  void vote(State state, std::size_t c, std::size_t i) {
    State::Server& server = state.servers[static_cast<std::size_t>(kLists[c][i])];
    State::Client& client = state.clients[c];
    const auto bit = static_cast<std::uint8_t>(1U << i);
    if (client.run[i] != server.run || server.settles != 0 || server.owner != 0) return;
    if (client.early == 0 && client.counted == 0) client.left = kTtl;
    server.owner = static_cast<std::uint8_t>(c + 1);
    server.ttl = kTtl;
    const Knowledge& found = knowledge(state, c);
    if (found.undecided) {
      client.early |= bit;
    } else if ((found.unlisted & bit) == 0) {
      client.counted |= bit;
    }
    add(state);
  }

  void give_up(State state, std::size_t c) {
    for (State::Server& server : state.servers)
      if (server.owner == c + 1) server.owner = server.ttl = 0;
    state.clients[c].early = state.clients[c].counted = state.clients[c].left = 0;
    add(state);
  }

  void restart(State state, std::size_t i) {
    if (state.restarts == 0) return;
    --state.restarts;
    State::Server& server = state.servers[i];
    ++server.run;
    server.owner = server.ttl = 0;
    if (server.settles != kForEver) server.settles = kSettle;
    add(state);
  }

  struct Plan {
    ReplacementStep step;
    std::vector<std::pair<std::size_t, std::uint8_t>> writes;  // servers and their new texts
  };
  const Plan& plan(const State& state, int silent, bool waited) {
    std::optional<ListState> waited_for;  // there is one replacement, so nobody else has changed the list
    if (waited) waited_for = plan(state, silent, false).step.list;
    std::uint64_t texts = 0;
    std::uint64_t rest = static_cast<std::uint64_t>(silent + 1) << 2U | (waited ? 2U : 0U) |
                         (state.servers[2].settles == kForEver ? 1U : 0U);
    for (const State::Server& server : state.servers) {
      texts = texts << 8U | server.text;
      rest = rest << 2U | server.run;
    }
    const auto [at, is_new] = plans_.try_emplace(texts << 32U | rest);
    if (!is_new) return at->second;
    std::vector<SeenNode> nodes;
    for (int i = 0; i < kServers; ++i) {
      const State::Server& server = state.servers[static_cast<std::size_t>(i)];
      nodes.push_back({name(i), i != silent, id(i, server.run), i == silent ? "" : texts_[server.text],
                       server.settles == kForEver});
    }
    Plan made{next_step(Deployment("search"), nodes, 2, 3, waited_for), {}};
    for (const auto& [i, write] : made.step.writes) made.writes.emplace_back(i, intern(write.text));
    return at->second = std::move(made);
  }

  void replace(State state, int silent, bool whole) {
    if (silent == 2) return;  // whether the old node is off is for the person to know
    const bool waited = state.gone > (patient_ ? kSettle : 0);
    const Plan& next = plan(state, silent, waited);
    const bool waits = next.step.kind == ReplacementStep::Kind::wait;
    if (!waited) state.gone = waits ? std::max<std::uint8_t>(state.gone, 1) : 0;
    for (const auto& [i, text] : next.writes) {
      state.servers[i].text = text;
      if (!whole) break;
    }
    if (next.step.retire) state.servers[2].settles = kForEver;
    add(state);
  }

  void tick(State state) {
    for (State::Server& server : state.servers) {
      if (server.ttl > 0 && --server.ttl == 0) server.owner = 0;
      if (server.settles > 0 && server.settles != kForEver) --server.settles;
    }
    for (State::Client& client : state.clients)
      if (client.left > 0 && --client.left == 0) client.early = client.counted = 0;
    if (state.gone > 0 && state.gone <= kSettle) ++state.gone;
    add(state);
  }

  bool patient_;
  bool two_holders_ = false;
  std::vector<std::string> texts_{""};
  std::unordered_map<std::uint64_t, Knowledge> known_;
  std::unordered_map<std::uint64_t, Plan> plans_;
  std::unordered_set<State, Hash, Equal> seen_;
  std::vector<State> open_;
};

TEST(VotersSearch, TwoListsNeverGiveALockTwice) {
  const char* const restarts = std::getenv("REDLOCK_SEARCH_RESTARTS");
  Search search(true, restarts == nullptr ? 0 : std::atoi(restarts));
  EXPECT_FALSE(search.finds_two_holders());
  std::printf("%zu states\n", search.states());
  EXPECT_GT(search.states(), 1'000'000U) << "a smaller space proves less";
}

TEST(VotersSearch, FindsANewNodeThatVotesTooEarly) {
  EXPECT_TRUE(Search(false).finds_two_holders());
}

}  // namespace
}  // namespace redlock::core
