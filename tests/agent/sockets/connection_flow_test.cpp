// When a connection reads, pauses, writes and closes.
#include <functional>
#include <thread>

#include "tests/agent/sockets/connection_driver.h"

namespace redlock::agent {
namespace {

class ConnectionFlow : public ConnectionDriver {
 protected:
  static std::string echo(std::size_t size, std::size_t times = 1) {
    return encoded({"ECHO", std::string(size, 'x')}, times);
  }
  // Its reply is short, and needs the nodes.
  static Arguments comparison(std::size_t size) { return {"DELEX", "n", "IFEQ", std::string(size, 'x')}; }
  static std::string incomplete_command() {
    std::string bytes = encoded(Arguments(900, std::string(1000, 'x')));
    return bytes.erase(bytes.rfind('$'));
  }
  void publish(std::size_t size, int times = 1) {
    for (; times > 0; --times) channels.deliver({"c", std::string(size, 'm')});
  }
  // Sends `start` and 40 commands that each cause `event`, and runs one loop iteration.
  void start_pipeline(const std::string& start, std::function<void()> event) {
    on_message = std::move(event);
    listener.execute({"SUBSCRIBE", "events"}, [](const auto&...) {});
    test::send_all(link.socket, start + encoded({"PUBLISH", "events", "m"}, 40));
    uv_run(server_loop, UV_RUN_NOWAIT);
  }
  static void keep_busy() { std::this_thread::sleep_for(1ms); }

  const core::NodeSet all = core::NodeSet::first(kNodes);
  Link& link = open();
  std::size_t published = 0;
  std::function<void()> on_message;
  Session listener{shared, [this](const Reply& /*message*/) { ++published, on_message(); }};
};

TEST_F(ConnectionFlow, HelloChangesTheProtocolOfNoEarlierReply) {
  const std::string replies = talk(link, "GET a\r\nHELLO 3\r\nGET b\r\nPING\r\n");
  EXPECT_TRUE(replies.starts_with("$-1\r\n%")) << replies;
  EXPECT_TRUE(replies.ends_with("_\r\n+PONG\r\n")) << replies;
}

TEST_F(ConnectionFlow, ALockNamesTheProcessOfItsClient) {
  std::string note;
  before_request = [&](const client::test::Sent& sent) {
    if (const auto request = core::value_request(sent.request); request && request->texts != nullptr)
      note += request->texts->note;
  };
  talk(link, "SET n v NX PX 9000\r\n");
  EXPECT_TRUE(mentions(note, {std::to_string(getpid())}));
}

TEST_F(ConnectionFlow, AMessagePassesAWaitButNoSubscription) {
  talk(link, "HELLO 3\r\nBLPOP s 1\r\nSUBSCRIBE c\r\nBLPOP s 9\r\n");
  publish(1);
  EXPECT_EQ(talk(link), "");
  pass(10s);
  EXPECT_TRUE(
      talk(link, "BLPOP s 9\r\n").ends_with(":1\r\n_\r\n>3\r\n$7\r\nmessage\r\n$1\r\nc\r\n$1\r\nm\r\n"));
  publish(20'000, 2);
  EXPECT_TRUE(talk(link).ends_with("mm\r\n"));
  EXPECT_EQ(statistics.commands[Statistics::ok], 1U);
}

TEST_F(ConnectionFlow, ASubscriberThatFallsBehindIsClosedAndKeepsItsLock) {
  talk(link, "REDLOCK.ACQUIRE n 9000\r\nSUBSCRIBE c\r\n");
  publish(Connection::kMaxUnread, 8);
  EXPECT_FALSE(link.is_closed());
  publish(1, 2);
  EXPECT_EQ(talk(link), "");
  EXPECT_TRUE(link.is_closed());
  EXPECT_TRUE(is_locked("n"));
}

TEST_F(ConnectionFlow, HttpClosesItWithoutWaitingForEarlierCommands) {
  talk(link, "SET n v NX PX 9000\r\n");
  EXPECT_EQ(talk(link, "BLPOP s 9\r\nPOST / HTTP/1.1\r\n\r\nDEL n\r\n"), "");
  EXPECT_TRUE(link.is_closed());
  pass(1s);
  EXPECT_TRUE(is_locked("n"));
}

TEST_F(ConnectionFlow, TooManyUnansweredCommandsPauseIt) {
  hung = all;
  feed(link, "GET n\r\n" + encoded({"PING"}, Connection::kMaxUnanswered - 2));
  EXPECT_FALSE(link.is_paused());
  feed(link, "PING\r\nSUBSCRIBE c\r\n");
  EXPECT_TRUE(link.is_paused());
  EXPECT_TRUE(comes_to_rest());
  EXPECT_EQ(ask(rival, "PUBLISH c m"), "0");
  hung = {};
  EXPECT_TRUE(talk(link).ends_with("c\r\n:1\r\n"));
  EXPECT_FALSE(link.is_paused());
}

TEST_F(ConnectionFlow, LargeUnansweredCommandsPauseIt) {
  const Arguments large = comparison(1'000'000);
  const std::string bytes = encoded(large);
  hung = all;
  for (const auto& [start, end] :
       {std::pair<std::string, std::string>{"BLPOP s 9\r\n", ""}, {"MULTI\r\n", "EXEC\r\n"}}) {
    Link& other = open();
    feed(other, start);
    for (std::size_t cost = 0; cost < Connection::kMaxBytes; cost += cost_of(large)) {
      ASSERT_FALSE(other.is_paused());
      feed(other, bytes);
    }
    feed(other, end);
    EXPECT_TRUE(other.is_paused()) << start;
  }
}

TEST_F(ConnectionFlow, AWaitIsAbortedOnlyIfItKeepsTheConnectionFull) {
  feed(link, "BLPOP s 9\r\n" + encoded({"PING"}, Connection::kMaxUnanswered) + echo(1'000'000, 4));
  pass(2s);
  ASSERT_EQ(talk(link, echo(200'000)).size(), 0U);
  EXPECT_TRUE(link.is_paused());
  pass(2s);
  EXPECT_TRUE(talk(link).starts_with("-ERR"));
}

TEST_F(ConnectionFlow, AWaitBeforeQuitRunsToItsEnd) {
  feed(link, "BLPOP s 3\r\nQUIT\r\nPING\r\n");
  EXPECT_TRUE(link.is_paused());
  EXPECT_TRUE(comes_to_rest());
  pass(4s);
  EXPECT_EQ(talk(link), "*-1\r\n+OK\r\n");
  EXPECT_TRUE(link.is_closed());
}

TEST_F(ConnectionFlow, ASlowReaderIsPausedAndLosesNothing) {
  const std::string reply = "$900000\r\n" + std::string(900'000, 'x') + "\r\n";
  feed(link, echo(900'000));
  EXPECT_FALSE(link.is_paused());
  feed(link, echo(900'000, 2));
  EXPECT_TRUE(link.is_paused());
  EXPECT_GT(gauges.buffered, Connection::kMaxUnread);
  EXPECT_TRUE(talk(link) == reply + reply + reply);
  EXPECT_LT(gauges.buffered, 100'000U);
  feed(link, echo(900'000));
  EXPECT_TRUE(talk(link, echo(100'000) + "QUIT\r\n").ends_with("x\r\n+OK\r\n"));
  EXPECT_TRUE(link.is_closed());
}

TEST_F(ConnectionFlow, TheLeaseOfAClientThatCannotReceiveExpires) {
  for (const std::size_t unread : {0U, 1U}) {
    Link& other = open();
    feed(other, "REDLOCK.ACQUIRE n 9000\r\n" + echo(900'000, unread));
    if (unread != 0) feed(other, "BLPOP s 9\r\nQUIT\r\n");
    EXPECT_TRUE(is_locked("n"));
    shutdown(other.socket, unread == 0 ? SHUT_RD : SHUT_RDWR);
    feed(other, "PING\r\n");
    EXPECT_TRUE(other.is_closed()) << unread;
    EXPECT_TRUE(is_locked("n")) << unread;
    pass(10s);
    EXPECT_FALSE(is_locked("n")) << unread;
  }
}

TEST_F(ConnectionFlow, AClosedConnectionCountsOnlyItsRunningCommands) {
  hung = all;
  feed(link, encoded(comparison(10'000)) + incomplete_command());
  EXPECT_GT(gauges.buffered, 800'000U);
  shutdown(link.socket, SHUT_WR);
  feed(link);
  EXPECT_GT(gauges.buffered, 10'000U);
  EXPECT_LT(gauges.buffered, 100'000U);
  hung = {};
  link.connection.reset();
  EXPECT_EQ(talk(link), "");
  EXPECT_EQ(gauges.buffered, 0U);
}

TEST_F(ConnectionFlow, AProtocolErrorFollowsTheOutstandingReplies) {
  feed(link, "BLPOP s 1\r\n" + incomplete_command() + "garbage\r\n");
  EXPECT_LT(gauges.buffered, 100'000U);
  pass(2s);
  EXPECT_TRUE(talk(link).starts_with("*-1\r\n-ERR"));
  EXPECT_TRUE(link.is_closed());
  EXPECT_EQ(log.size(), 1U);
}

TEST_F(ConnectionFlow, ErrorsOfAHandshakeAreNotLogged) {
  talk(link, "AUTH x\r\nHELLO 9\r\nCLIENT x\r\nCONFIG x\r\nCLUSTER x\r\nSENTINEL x\r\nGET\r\n");
  EXPECT_EQ(statistics.commands[Statistics::refused], 7U);
  EXPECT_EQ(log.size(), 1U);
}

TEST_F(ConnectionFlow, LatencyCountsOnlyForCommandsThatAskTheNodesAndDoNotWait) {
  feed(link, "PING\r\nGET a\r\nGET b\r\nBLPOP s 1\r\n");
  pass(2s);
  std::uint64_t measured = 0;
  for (const auto& bucket : statistics.latencies) measured += bucket;
  EXPECT_EQ(measured, 2U);
}

TEST_F(ConnectionFlow, UnavailablePrecedesOnlyErrorsThatLookLikeARefusal) {
  Link& other = open(true);
  first.unreachable = all;
  feed(other, "GET\r\nGET n\r\nEVALSHA x 0\r\n");
  pass(5s);
  EXPECT_TRUE(mentions(talk(other), {"-UNAVAILABLE ERR", "-UNAVAILABLE NOQUORUM", "-NOSCRIPT"}));
}

TEST_F(ConnectionFlow, ABusyAgentInterruptsAPipelineButAbortsNoWait) {
  feed(link, "BLPOP s 9\r\n");
  start_pipeline("", keep_busy);
  EXPECT_EQ(published, Connection::kCommandsInATurn - 1);
  uv_run(server_loop, UV_RUN_NOWAIT);
  pass(2s);
  EXPECT_EQ(talk(link), "");
  EXPECT_EQ(published, 40U);
}

TEST_F(ConnectionFlow, AWaitIsAbortedIfMessagesFillAnInterruptedConnection) {
  feed(link, echo(500'000) + "HELLO 3\r\nBLPOP s 9\r\nSUBSCRIBE c\r\n");
  start_pipeline("", keep_busy);
  publish(Connection::kMaxHeldUp);
  talk(link);
  pass(2s);
  EXPECT_TRUE(talk(link).starts_with("-ERR"));
}

TEST_F(ConnectionFlow, AWaitIsNotAbortedForASlowCommandBeforeIt) {
  hung = all;
  feed(link, "GET n\r\nBLPOP s 9\r\n" + encoded({"PING"}, Connection::kMaxUnanswered));
  hung = {};
  pass(2s);
  EXPECT_EQ(talk(link), "$-1\r\n");
}

TEST_F(ConnectionFlow, NothingIsExecutedOrAnsweredOnceItIsClosed) {
  start_pipeline("PING\r\n", [this] { link.connection->close(); });
  feed(link);
  EXPECT_EQ(published, 1U);
  EXPECT_EQ(statistics.commands[Statistics::ok], 0U);
}

TEST_F(ConnectionFlow, MessagesForAClientThatHasLeftDoNotKeepItsLock) {
  talk(link, "REDLOCK.ACQUIRE n 9000\r\nSUBSCRIBE c\r\n");
  link.connection->close();
  publish(Connection::kMaxUnread, 9);
  feed(link);
  pass(10s);
  EXPECT_FALSE(is_locked("n"));
}

TEST_F(ConnectionFlow, AnEmptyReadAfterAFullBufferIsNoDisconnect) {
  EXPECT_EQ(talk(link, "PING" + std::string((32U << 10U) - 6, ' ') + "\r\n"), "+PONG\r\n");
  EXPECT_TRUE(comes_to_rest());
}

TEST_F(ConnectionFlow, ItsSessionCountsOnceAndASentMessageNotAtAll) {
  talk(link, "HELLO 3\r\nSUBSCRIBE c\r\n" + encoded({"CLIENT", "SETNAME", std::string(200'000, 'x')}));
  hung = all;
  feed(link, "GET n\r\n");
  const std::uint64_t before = gauges.buffered;
  EXPECT_EQ(before / 200'000, 1U);
  publish(1000);
  feed(link);
  EXPECT_EQ(gauges.buffered, before);
}

TEST_F(ConnectionFlow, AnAgentThatIsShortOfMemoryServesOnlySmallCommands) {
  Link& subscriber = open();
  Link& named = open();
  talk(subscriber, "SUBSCRIBE d\r\n");
  talk(named, encoded({"CLIENT", "SETNAME", std::string(7000, 'x')}));
  Link& leaving = open();
  Link& slow = open();
  talk(leaving, encoded({"CLIENT", "SETNAME", std::string(20'000, 'x')}));
  feed(slow, echo(500'000) + incomplete_command());
  // Messages count at once, also behind a wait, and until the socket has taken them.
  for (int i = 0; i < 21; ++i) talk(open(), i >= 10 ? "SUBSCRIBE c\r\n" : "BLPOP s 9\r\nSUBSCRIBE c\r\n");
  publish(8 * Connection::kMaxUnread);
  channels.deliver({"d", std::string(Connection::kSureBytes, 'm')});
  channels.deliver({"d", "m"});
  EXPECT_TRUE(subscriber.is_closed());
  EXPECT_EQ(talk(leaving, "QUIT\r\n"), "+OK\r\n");
  feed(slow, "$");
  EXPECT_TRUE(slow.is_paused());
  EXPECT_TRUE(log.empty());

  EXPECT_EQ(talk(link, encoded({"PING"}, 3000)).size(), 3000U * 7);
  EXPECT_TRUE(talk(link, "REDLOCK.ACQUIRE n 9000\r\n").starts_with("$32"));
  EXPECT_TRUE(mentions(talk(named, encoded({"CLIENT", "GETNAME"}, 2)), {"$7000", "-ERR"}));
  feed(link, "BLPOP s 0.5\r\n" + encoded({"PING"}, 500));
  EXPECT_TRUE(link.is_paused());
  pass(600ms);
  EXPECT_EQ(talk(link).size(), 5 + 500U * 7);
  EXPECT_TRUE(talk(link, echo(20'000)).starts_with("-ERR"));
  EXPECT_TRUE(link.is_closed());
  EXPECT_TRUE(is_locked("n"));
}

}  // namespace
}  // namespace redlock::agent
