// Each kind of error gives one line with a remedy.
#include "cli/output/output.h"

#include <gtest/gtest.h>

#include <string>

#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock::cli {
namespace {

using redlock::test::mentions;

TEST(Failure, EveryErrorOfTheLibraryHasItsLineAndItsRemedy) {
  const struct {
    ErrorCode code;
    int exit;
    const char* remedy;
  } table[] = {
      {ErrorCode::contended, 75, "'redlock inspect NAME'"},
      {ErrorCode::settling, 69, "quarantine"},
      {ErrorCode::denied, 77, "--password-file"},
      {ErrorCode::too_slow, 69, "--ttl"},
      {ErrorCode::no_quorum, 69, "--nodes"},
      {ErrorCode::lost, 76, "acquire"},
      {ErrorCode::overloaded, 70, "ulimit -n"},
  };
  for (const auto& [code, exit, remedy] : table) {
    const NodeReport node{"h:1", Vote::unknown, Cause::not_connected, "a\nb", {}, {}};
    const Failure made = failure({}, Error{code, {}, {node}, {}}, "name");
    EXPECT_EQ(made.exit, exit);
    EXPECT_EQ(made.code, to_string(code));
    EXPECT_EQ(made.message.find("'name': "), 0U) << made.message;
    EXPECT_THAT(made.message, HasSubstr(remedy));
    EXPECT_THAT(made.message, HasSubstr("h:1: "));
    EXPECT_THAT(made.message, Not(HasSubstr("\n")));
  }
}

// Nodes that load their data vote as soon as they have finished. If that gives a majority, the error says to
// wait, and not to check the nodes.
TEST(Failure, NodesThatLoadTheirDataAreWaitedFor) {
  const NodeReport down{"a:1", Vote::unknown, Cause::not_connected, {}, {}, {}};
  const NodeReport loading{"b:1", Vote::refused, Cause::loading, {}, {}, {}};
  const NodeReport granted{"c:1", Vote::granted, Cause::none, {}, {}, {}};
  const auto message = [](std::vector<NodeReport> nodes) {
    return failure({}, Error{ErrorCode::no_quorum, {}, std::move(nodes), {}}).message;
  };
  const std::string enough = message({down, loading, granted}), too_few = message({down, down, loading});
  EXPECT_TRUE(mentions(enough, {"wait"}));
  EXPECT_FALSE(mentions(enough, {"--nodes"}));
  EXPECT_TRUE(mentions(too_few, {"--nodes"}));
}

TEST(Failure, NodesThatAnsweredAreNotSaidToBeDown) {
  const NodeReport granted{"a:1", Vote::granted, Cause::none, {}, {}, {}};
  for (const auto& [cause, remedy] : {std::pair{Cause::out_of_memory, "maxmemory"},
                                      {Cause::max_clients, "maxclients"},
                                      {Cause::other, "doctor"},
                                      {Cause::read_only, "REPLICAOF NO ONE"}}) {
    const NodeReport refused{"b:1", Vote::refused, cause, {}, {}, {}};
    const auto line = failure({}, Error{ErrorCode::no_quorum, {}, {granted, refused, refused}, {}}).message;
    EXPECT_THAT(line, HasSubstr(remedy));
    EXPECT_FALSE(mentions(line, {"--nodes"}));
  }
}

TEST(Failure, NodesThatAreStillConnectingMayBeSlow) {
  const NodeReport slow{"a:1", Vote::unknown, Cause::connecting, {}, {}, {}};
  EXPECT_TRUE(mentions(failure({}, Error{ErrorCode::no_quorum, {}, {slow}, {}}).message,
                       {"--nodes", "--connect-timeout"}));
}

TEST(Failure, InitIsNotSuggestedOnceTheNodesAreMarked) {
  const NodeReport settling{"a:1", Vote::unknown, Cause::settling, {}, {}, {}};
  const NodeReport granted{"b:1", Vote::granted, Cause::none, {}, {}, {}};
  const auto suggests_init = [&](const NodeReport& third) {
    return mentions(failure({}, Error{ErrorCode::settling, {}, {settling, settling, third}, {}}).message,
                    {"redlock init"});
  };
  EXPECT_FALSE(suggests_init(settling));
  EXPECT_FALSE(suggests_init(granted));
}

// If the error's detail has a remedy, the message has no second one.
TEST(Failure, ADetailThatKnowsBetterStandsAlone) {
  const Error contended{ErrorCode::contended, "look again", {}, {}};
  EXPECT_EQ(failure({}, contended, "n").message, "'n': " + contended.message());
  const Error invalid{ErrorCode::invalid, "ttl is 0s; the least is 5ms", {}, {}};
  EXPECT_EQ(failure({}, invalid).message, invalid.message());
}

}  // namespace
}  // namespace redlock::cli
