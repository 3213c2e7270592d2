// Each kind of error gives one line with a remedy.
#include "cli/output/output.h"

#include <gtest/gtest.h>

#include <string>

namespace redlock::cli {
namespace {

TEST(Failure, EveryErrorOfTheLibraryHasItsLineAndItsRemedy) {
  const struct {
    ErrorCode code;
    int exit;
    const char* remedy;
  } table[] = {
      {ErrorCode::contended, 75, "'redlock inspect'"},
      {ErrorCode::settling, 69, "wait until the quarantine ends"},
      {ErrorCode::denied, 77, "--password-file"},
      {ErrorCode::too_slow, 69, "increase --ttl"},
      {ErrorCode::no_quorum, 69, "check that the nodes are running"},
      {ErrorCode::lost, 76, "acquire the lock again"},
      {ErrorCode::overloaded, 70, "ulimit -n"},
  };
  for (const auto& [code, exit, remedy] : table) {
    const NodeReport node{"h:1", Vote::refused, Cause::other, "a\nb", {}, {}};
    const Failure made = failure({}, Error{code, {}, {node}, {}}, "name");
    EXPECT_EQ(made.exit, exit);
    EXPECT_EQ(made.code, to_string(code));
    EXPECT_EQ(made.message.find("'name': "), 0U) << made.message;
    EXPECT_NE(made.message.find(remedy), std::string::npos) << made.message;
    EXPECT_NE(made.message.find("h:1: "), std::string::npos) << made.message;
    EXPECT_EQ(made.message.find('\n'), std::string::npos) << made.message;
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
  EXPECT_NE(enough.find("; wait for the nodes"), std::string::npos) << enough;
  EXPECT_EQ(enough.find("check that"), std::string::npos) << enough;
  EXPECT_NE(too_few.find("; check that the nodes are running"), std::string::npos) << too_few;
}

TEST(Failure, NodesThatAnsweredAreNotSaidToBeDown) {
  const NodeReport granted{"a:1", Vote::granted, Cause::none, {}, {}, {}};
  for (const auto& [cause, remedy] : {std::pair{Cause::out_of_memory, "raise maxmemory"},
                                      {Cause::max_clients, "raise maxclients"},
                                      {Cause::read_only, "use their masters"}}) {
    const NodeReport refused{"b:1", Vote::refused, cause, {}, {}, {}};
    const auto line = failure({}, Error{ErrorCode::no_quorum, {}, {granted, refused, refused}, {}}).message;
    EXPECT_NE(line.find(remedy), std::string::npos) << line;
    EXPECT_EQ(line.find("check that"), std::string::npos) << line;
  }
}

// If the error's detail has a remedy, the message has no second one.
TEST(Failure, ADetailThatKnowsBetterStandsAlone) {
  const Failure made = failure({}, Error{ErrorCode::contended, "look again", {}, {}}, "n");
  EXPECT_EQ(made.message, "'n': held by another client: look again");
  EXPECT_EQ(failure({}, Error{ErrorCode::invalid, "ttl is 0s; the least is 5ms", {}, {}}).message,
            "invalid arguments: ttl is 0s; the least is 5ms");
}

}  // namespace
}  // namespace redlock::cli
