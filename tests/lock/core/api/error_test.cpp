// Errors as text. Programs read the name of an error, which is unique and never changes. People read its
// message, which names every node once.
#include "redlock/error.h"

#include <gtest/gtest.h>

#include <sstream>

#include <set>
#include <string>
#include <vector>

#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock {
namespace {

using namespace std::chrono_literals;
using redlock::test::mentions;

NodeReport report(std::string node, Vote vote, Cause cause = Cause::none, std::string text = {},
                  std::optional<std::chrono::milliseconds> time_left = std::nullopt) {
  return {std::move(node), vote, cause, std::move(text), 0us, time_left};
}

// Splits a message into its meaning and one clause for each group of nodes.
std::vector<std::string> clauses_of(std::string message) {
  std::vector<std::string> clauses;
  for (auto end = message.find("; "); end != std::string::npos; end = message.find("; ")) {
    clauses.push_back(message.substr(0, end));
    message.erase(0, end + 2);
  }
  clauses.push_back(std::move(message));
  return clauses;
}

template <class Enum>
void every_word_is_its_own(Enum last) {
  std::set<std::string_view> words;
  for (int i = 0; i <= static_cast<int>(last); ++i) {
    const auto word = to_string(static_cast<Enum>(i));
    EXPECT_TRUE(words.insert(word).second) << word;
    EXPECT_EQ(word.find_first_not_of("abcdefghijklmnopqrstuvwxyz_"), std::string_view::npos) << word;
  }
  EXPECT_EQ(to_string(static_cast<Enum>(static_cast<int>(last) + 1)), "?");
}

TEST(CodeNames, AreDistinctAndFitForPrograms) {
  every_word_is_its_own(ErrorCode::wrong_thread);
  every_word_is_its_own(Vote::unknown);
  every_word_is_its_own(Cause::no_owner);
  EXPECT_EQ(to_string(ErrorCode::no_quorum), "no_quorum");
  EXPECT_EQ(to_string(Cause::timed_out), "timed_out");
  EXPECT_EQ(to_string(Vote::granted), "granted");
}

TEST(Message, IsMeaningAndDetail) {
  const std::string meaning = Error{ErrorCode::invalid, "", {}, {}}.message();
  EXPECT_TRUE(mentions(meaning, {"invalid"}));
  EXPECT_EQ((Error{ErrorCode::invalid, "the detail", {}, {}}.message()), meaning + ": the detail");
  EXPECT_TRUE(mentions(Error{ErrorCode::closed, "", {}, {}}.message(), {"closed"}));
}

TEST(Message, EveryCodeHasAMeaningOfItsOwn) {
  std::set<std::string> lines;
  for (int i = 0; i <= static_cast<int>(ErrorCode::wrong_thread); ++i)
    EXPECT_TRUE(lines.insert(Error{static_cast<ErrorCode>(i), "", {}, {}}.message()).second) << i;
}

TEST(Message, GroupsNodesWithTheSameAnswer) {
  const Error error{
      ErrorCode::no_quorum,
      "",
      {report("a:1", Vote::unknown, Cause::not_connected, "connection refused"), report("b:1", Vote::granted),
       report("c:1", Vote::unknown, Cause::not_connected, "connection refused"),
       report("d:1", Vote::unknown, Cause::timed_out),
       report("e:1", Vote::refused, Cause::other, "ERR strange")},
      {}};
  const auto clauses = clauses_of(error.message());
  ASSERT_EQ(clauses.size(), 5U) << error.message();
  EXPECT_TRUE(mentions(clauses[0], {"majority"}));
  EXPECT_TRUE(mentions(clauses[1], {"a:1, c:1:", "no vote", "not connected", "connection refused"}));
  EXPECT_TRUE(mentions(clauses[2], {"b:1:", "responded"}));
  EXPECT_TRUE(mentions(clauses[3], {"d:1:", "no vote", "timed out"}));
  EXPECT_TRUE(mentions(clauses[4], {"e:1:", "refused", "ERR strange"}));
}

TEST(Message, SaysHowLongTheOtherClientMayHoldTheLock) {
  const Error error{ErrorCode::contended,
                    "",
                    {report("a:1", Vote::refused, Cause::held, "", 900ms),
                     report("b:1", Vote::refused, Cause::held, "", 6934ms), report("c:1", Vote::pending)},
                    6934ms};
  const auto clauses = clauses_of(error.message());
  ASSERT_EQ(clauses.size(), 2U) << error.message();
  EXPECT_TRUE(mentions(clauses[0], {"held", "7s", "unless extended"}));
  EXPECT_TRUE(mentions(clauses[1], {"a:1, b:1:", "refused", "held", "7s"}));
}

TEST(Message, NamesASilentNodeOnlyIfItsAnswerMattered) {
  const NodeReport down = report("down:1", Vote::unknown, Cause::not_connected);
  const NodeReport silent = report("silent:1", Vote::pending);
  const auto names_it = [](std::vector<NodeReport> nodes) {
    return mentions(Error{ErrorCode::no_quorum, "", std::move(nodes), {}}.message(), {"silent:1"});
  };
  EXPECT_FALSE(names_it({silent, down, down}));
  EXPECT_FALSE(names_it({silent, silent, down, down}));
  EXPECT_TRUE(names_it({silent, report("up:1", Vote::granted), down}));
  EXPECT_TRUE(names_it({report("silent:1", Vote::pending, Cause::none, "why it is late"), down, down}));
}

// `break` and the agent count a node that has another client's key as a vote.
TEST(Message, DoesNotSayThatAHealthyNodeGrantedALock) {
  const NodeReport down = report("down:1", Vote::unknown, Cause::not_connected);
  const Error error{
      ErrorCode::no_quorum, "", {report("up:1", Vote::granted, Cause::none, "", 32s), down, down}, {}};
  EXPECT_THAT(error.message(), Not(HasSubstr("granted")));
  EXPECT_THAT(error.message(), Not(HasSubstr("32s")));
}

TEST(Message, TellsNodesThatRejectARequestFromUnreachableOnes) {
  const auto headline = [](Cause cause) {
    const NodeReport node = report("a:1", Vote::refused, cause);
    return clauses_of(
        Error{ErrorCode::no_quorum, "", {node, node, report("b:1", Vote::pending)}, {}}.message())[0];
  };
  EXPECT_TRUE(mentions(headline(Cause::not_connected), {"majority", "reach"}));
  for (const Cause cause : {Cause::other, Cause::out_of_memory, Cause::read_only}) {
    EXPECT_TRUE(mentions(headline(cause), {"majority"}));
    EXPECT_FALSE(mentions(headline(cause), {"reach"}));
  }
}

TEST(Message, GivesNoUpperBoundForATimeThatWasCutOff) {
  const std::chrono::milliseconds cut{INT32_MAX};
  const std::string message = Error{ErrorCode::contended, "", {}, cut}.message();
  EXPECT_TRUE(mentions(message, {"more than", "24d"}));
  EXPECT_FALSE(mentions(message, {"at most"}));
}

TEST(Message, IsOnePrintableLineWhateverTheNodesAnswer) {
  const Error error{
      ErrorCode::denied, "x\ny", {report("n\x01", Vote::refused, Cause::permission, "a\r\nb\x1b[2J")}, {}};
  for (const char c : error.message()) EXPECT_TRUE(c >= ' ' && c <= '~') << error.message();
}

TEST(Message, ManyNodesWithOneAnswerAreOneClause) {
  Error error{ErrorCode::no_quorum, "", {}, {}};
  for (int i = 0; i < 15; ++i)
    error.nodes.push_back(report("n" + std::to_string(i), Vote::unknown, Cause::disconnected));
  const auto line = error.message();
  EXPECT_EQ(line.find("connection lost"), line.rfind("connection lost"));
  for (const auto& node : error.nodes) EXPECT_THAT(line, HasSubstr(node.node));
}

// A wrapper that an Error converts to, and whose operator prints a temporary Error.
class ErrorWrapper {
 public:
  ErrorWrapper(Error error) : error_(std::move(error)) {}  // NOLINT(google-explicit-constructor)
  [[nodiscard]] Error error() const { return error_; }

 private:
  Error error_;
};
std::ostream& operator<<(std::ostream& out, const ErrorWrapper& wrapper) {
  return out << wrapper.error();
}

TEST(Message, IsWhatAStreamGetsEvenThroughAWrapper) {
  const Error error{ErrorCode::contended, "by a test", {}, {}};
  std::ostringstream out;
  out << error << ErrorWrapper(error);
  EXPECT_EQ(out.str(), error.message() + error.message());
}

}  // namespace
}  // namespace redlock
