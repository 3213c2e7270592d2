// What a client concludes from single copies of the list of nodes, and exactly what it writes back (rules S11
// and S12 in docs/internals/protocol.md). voters_test.cpp has whole deployments.
#include "lock/core/guard/voters.h"
#include "tests/lock/core/shorthand.h"

namespace redlock::core::test {
namespace {

class VoterCopies : public testing::Test {
 protected:
  using Place = std::optional<std::size_t>;
  static constexpr Deployment kShop{"shop"};
  static constexpr ServerId kEarlierRun{9, 9};

  static ServerId id(Node node) { return {4, static_cast<std::uint64_t>(index(node)) + 1}; }
  static std::string copy(ServerId server, Place place, const VoterList& list) {
    return format_voters({server, place, kShop, list});
  }
  void call_them(std::vector<std::string> names) { voters = Voters({kShop, std::move(names)}); }
  void read(Node node, const std::string& text) { voters.read(node, id(node), text, true); }
  // Each of these nodes has a current copy of `list` that puts it at its own position.
  void read_all(const VoterList& list, std::initializer_list<Node> which = {kA, kB, kC}) {
    for (const Node node : which) read(node, copy(id(node), static_cast<std::size_t>(index(node)), list));
  }
  [[nodiscard]] std::string written(Node node) const {
    return voters.write(node).value_or(Voters::Write{}).text;
  }

  const VoterList abc{7, 0, 0, {{{"a"}}, {{"b"}}, {{"c"}}}};
  const VoterList c_leaves{7, 1, 0, {{{"a"}}, {{"b"}}, {{"c"}, true, "x"}}};
  const VoterList abx{7, 2, 0, {{{"a"}}, {{"b"}}, {{"x"}}}};
  const VoterList another_abc{8, 0, 0, abc.nodes};
  Voters voters{{kShop, {"a", "b", "c"}}};
};

TEST_F(VoterCopies, ASingleNodeHasNoListButTwoHave) {
  call_them({"a"});
  read(kA, "");
  EXPECT_EQ(voters.write(kA), std::nullopt);
  EXPECT_TRUE(voters.allows_renewal(kA));
  call_them({"a", "b"});
  read(kA, "");
  EXPECT_TRUE(voters.undecided());
}

TEST_F(VoterCopies, TheListsOfOtherDeploymentsAreIgnored) {
  read(kA, format_voters({id(kA), 0, Deployment("other"), abc}));
  read(kB, copy(id(kB), 1, {7, 0, 0, {{{"a"}}, {{"b"}}}}));
  EXPECT_EQ(voters.list(), nullptr);
  EXPECT_FALSE(voters.names(kA));
}

TEST_F(VoterCopies, ANodeThatHidesItsListDoesNotHoldVotesBack) {
  voters.read(kA, id(kA), std::nullopt, true);
  EXPECT_FALSE(voters.undecided());
  EXPECT_EQ(voters.fresh(), nodes({0}));
}

TEST_F(VoterCopies, AForgottenCopyNoLongerCounts) {
  read_all(c_leaves, {kA, kC});
  EXPECT_EQ(voters.unlisted(), nodes({2}));
  voters.forget(kC);
  EXPECT_TRUE(voters.undecided());
  EXPECT_EQ(voters.unlisted(), nodes({}));
  EXPECT_EQ(voters.write(kC), std::nullopt);
}

TEST_F(VoterCopies, ALeavingNodeIsNoLongerNamed) {
  call_them({"a", "y", "c"});
  read_all(c_leaves);
  EXPECT_TRUE(voters.names(kA));
  EXPECT_FALSE(voters.names(kB));
  EXPECT_FALSE(voters.names(kC));
}

TEST_F(VoterCopies, TheListOfMostNodesReplacesOneWithMoreChanges) {
  read_all({9, 5, 0, abx.nodes}, {kA});
  read_all(abc, {kB, kC});
  EXPECT_EQ(*voters.list(), abc);
  EXPECT_EQ(voters.write(kA), std::nullopt) << "another list is never overwritten";
}

TEST_F(VoterCopies, ARenewalNeedsAMajorityOfFreshCopiesAndAListedNodeThatHasOne) {
  read_all(c_leaves);
  EXPECT_TRUE(voters.allows_renewal(kA));
  EXPECT_FALSE(voters.allows_renewal(kC));
  read(kB, "");
  EXPECT_FALSE(voters.allows_renewal(kB));
  for (const Node node : {kB, kC}) voters.expire(node);
  EXPECT_FALSE(voters.allows_renewal(kA));
}

TEST_F(VoterCopies, AServerDoesNotRenewTheVoteOfTheNodeWhoseAddressItTook) {
  call_them({"b", "a", "unknown"});
  read_all(abc);
  EXPECT_EQ(voters.unlisted(), nodes({}));
  EXPECT_FALSE(voters.allows_renewal(kA));
  EXPECT_TRUE(voters.allows_renewal(kC));
}

TEST_F(VoterCopies, AfterANewListARenewalNeedsAllNodesOnIt) {
  read_all(abc);
  read_all(another_abc);
  EXPECT_TRUE(voters.allows_renewal(kA));
  read_all({8, 1, 0, c_leaves.nodes});
  EXPECT_FALSE(voters.allows_renewal(kA));
}

TEST_F(VoterCopies, AReplacementOnTheSameListDoesNotStopRenewals) {
  read_all(abc);
  read_all(c_leaves);
  EXPECT_TRUE(voters.allows_renewal(kA));
}

TEST_F(VoterCopies, ANodeWithAnotherListRenewsOnlyIfAllOurNodesVoteOnIt) {
  for (const VoterList* list : {&abc, &c_leaves, &abx}) {
    call_them({"a", "b", "c"});
    read_all(abc);
    read_all({8, 0, 0, list->nodes}, {kA});
    EXPECT_EQ(voters.allows_renewal(kA), list == &abc) << list->changes;
  }
}

TEST_F(VoterCopies, ARestartInvalidatesWhatACopySaysAboutItsServer) {
  call_them({"a", "b", "y"});
  read_all(abc, {kA, kB});
  read(kC, copy(kEarlierRun, 2, abc));
  EXPECT_EQ(voters.unlisted(), nodes({2}));
  EXPECT_EQ(voters.write(kC), std::nullopt) << "a client that knows the name must decide";
  voters.read(kC, kEarlierRun, copy(kEarlierRun, 2, abc), true);
  EXPECT_EQ(voters.unlisted(), nodes({}));
}

TEST_F(VoterCopies, ACopyFromBeforeAReplacementIdentifiesANodeThatStays) {
  call_them({"a", "y", "z"});
  read_all(abx, {kA});
  read_all(abc, {kB, kC});
  EXPECT_EQ(voters.unlisted(), nodes({2}));
  const VoterList with_y{7, 2, 1, {{{"a"}}, {{"b", "y"}}, {{"x"}}}};
  EXPECT_EQ(written(kB), copy(id(kB), 1, with_y));
  EXPECT_EQ(voters.write(kC), (Voters::Write{copy(id(kC), 2, abc), copy(id(kC), std::nullopt, with_y)}));
}

TEST_F(VoterCopies, TheServersOwnCopyCountsBeforeItsAddressAndThatBeforeItsName) {
  call_them({"a", "c", "b"});
  const VoterList changed{7, 2, 0, abc.nodes};
  read_all(changed, {kA, kB});
  read(kB, "");
  EXPECT_EQ(written(kB), copy(id(kB), 1, changed));
  read(kB, copy(id(kB), 2, abc));
  EXPECT_EQ(written(kB), copy(id(kB), 2, changed));
}

TEST_F(VoterCopies, AServerThatKnowsThatItIsNoNodeDoesNotVoteUnderTheNameOfOne) {
  read_all(abc);
  read(kC, copy(id(kC), std::nullopt, abc));
  EXPECT_EQ(voters.unlisted(), nodes({2}));
}

TEST_F(VoterCopies, OnlyACurrentCopyShowsWhichNodeIsAtAnAddress) {
  call_them({"1", "2", "3"});
  read_all(abc, {kA});
  read(kC, copy(kEarlierRun, 2, abc));
  EXPECT_EQ(voters.unlisted(), nodes({}));
  read_all({7, 0, 1, {{{"a", "1"}}, {{"b"}}, {{"c"}}}}, {kA});
  EXPECT_EQ(voters.unlisted(), nodes({2}));

  call_them({"1", "2", "3"});
  read_all(abc);
  read(kC, copy(kEarlierRun, 1, abc));
  EXPECT_EQ(voters.unlisted(), nodes({})) << "it was merely started with the data of another node";
}

TEST_F(VoterCopies, AnEmptyServerDoesNotTakeThePlaceThatAnotherOneClaims) {
  read_all(abc, {kA});
  read(kB, copy(id(kB), 2, abc));
  read(kC, "");
  EXPECT_EQ(voters.unlisted(), nodes({2}));
  EXPECT_EQ(voters.write(kC), std::nullopt);
  voters.read(kB, kEarlierRun, copy(id(kB), 2, abc), true);
  EXPECT_EQ(voters.unlisted(), nodes({})) << "that claim ended with the restart";
}

TEST_F(VoterCopies, OfTwoNamesForOneNodeOnlyTheFirstCounts) {
  call_them({"a", "c2", "c"});
  read_all({7, 0, 1, {{{"a"}}, {{"b"}}, {{"c", "c2"}}}}, {kA});
  for (const Node node : {kB, kC}) read(node, "");
  EXPECT_EQ(voters.unlisted(), nodes({1}));
}

TEST_F(VoterCopies, AClientWithOnlyNewNamesTrustsOldCopiesOfThisListAndEmptyServers) {
  const auto is_listed = [&](const std::string& text) {
    call_them({"1", "2", "3"});
    read_all(abc, {kA, kB});
    read(kC, text);
    return voters.unlisted().empty();
  };
  EXPECT_TRUE(is_listed(""));
  EXPECT_TRUE(is_listed(copy(kEarlierRun, 2, abc)));
  EXPECT_FALSE(is_listed(copy(kEarlierRun, std::nullopt, abc)));
  EXPECT_FALSE(is_listed(copy(kEarlierRun, 2, another_abc)));
  EXPECT_FALSE(is_listed(copy(id(kC), 2, another_abc)));
}

TEST_F(VoterCopies, AClientWithOnlyNewNamesRejectsALeavingNodeWithoutACopy) {
  call_them({"1", "2", "3"});
  read_all(c_leaves);
  read(kC, "");
  EXPECT_EQ(voters.unlisted(), nodes({2}));
}

TEST_F(VoterCopies, NamesAreAddedOnlyToVotingNodesWithRoomForThem) {
  VoterList list = c_leaves;
  list.nodes[0].names.resize(7, "alias");
  const auto with_names = [&](std::vector<std::string> names) {
    call_them(std::move(names));
    read_all(list);
    return written(kA);
  };
  VoterList longer = list;
  longer.nodes[0].names.emplace_back("1");
  longer.additions = 1;
  EXPECT_EQ(with_names({"1", "b", "3"}), copy(id(kA), 0, longer));
  EXPECT_EQ(with_names({"1", "2", "3"}), "") << "all or none";
  list = longer;
  EXPECT_EQ(with_names({"ninth", "b", "c"}), "");
}

TEST_F(VoterCopies, OnlyAMasterOfOurDeploymentIsWritten) {
  read_all(abc, {kA, kB});
  for (const bool writable : {true, false}) {
    voters.read(kC, id(kC), "", writable);
    voters.written(kC, "");
    EXPECT_EQ(written(kC), writable ? copy(id(kC), 2, abc) : "");
  }
}

TEST_F(VoterCopies, TheFirstListSpreadsInTheOrderOfTheServerIds) {
  const ServerId lowest{3, 5};
  read(kA, "");
  voters.read(kB, lowest, "", true);
  read(kC, "");
  const VoterList first{3 ^ 5, 0, 0, abc.nodes};
  EXPECT_EQ(written(kA) + written(kC), "");
  EXPECT_EQ(voters.write(kB), (Voters::Write{"", copy(lowest, 1, first)}));
  voters.written(kB, written(kB));
  EXPECT_EQ(written(kB) + written(kC), "");
  EXPECT_EQ(written(kA), copy(id(kA), 0, first));
}

TEST_F(VoterCopies, ANewListWaitsForNodesThatWereNeverRead) {
  read_all(abc, {kA});
  read(kB, "");
  EXPECT_EQ(written(kB), "");
  read(kC, "");
  EXPECT_EQ(written(kB), copy(id(kB), 1, abc));
}

TEST_F(VoterCopies, AListOnAMajorityIsWrittenInAnyOrder) {
  read(kA, "voters2 of a later version");
  read_all(abc, {kB});
  read(kC, "");
  EXPECT_EQ(written(kC), "");
  read(kC, copy(kEarlierRun, 2, abc));
  EXPECT_EQ(written(kC), copy(id(kC), 2, abc));
}

}  // namespace
}  // namespace redlock::core::test
