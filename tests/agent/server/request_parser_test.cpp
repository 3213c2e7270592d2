// Tests how the agent reads commands: in any pieces, typed by people, too large, and disguised as HTTP.
#include "agent/server/request_parser.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <vector>

namespace redlock::agent {
namespace {

struct Read {
  std::vector<Arguments> commands;
  std::string error;
  bool is_http = false;
};

Read read(std::string_view bytes, std::size_t piece) {
  RequestParser parser;
  Read result;
  while (!bytes.empty()) {
    parser.add(bytes.substr(0, piece));
    bytes.remove_prefix(std::min(piece, bytes.size()));
    for (;;) {
      auto args = parser.next();
      if (!args) {
        result.error = args.error();
        result.is_http = parser.has_seen_http();
        return result;
      }
      if (!*args) break;
      result.commands.push_back(**args);
    }
  }
  return result;
}

TEST(AgentRequests, CommandsArriveInAnyPieces) {
  const std::string bytes("*3\r\n$3\r\nSET\r\n$1\r\na\r\n$4\r\n\0\r\n*\r\n*1\r\n$4\r\nPING\r\n", 44);
  const std::vector<Arguments> expected{{"SET", "a", std::string("\0\r\n*", 4)}, {"PING"}};
  for (std::size_t piece = 1; piece <= bytes.size(); ++piece) {
    const Read found = read(bytes, piece);
    EXPECT_EQ(found.commands, expected) << piece;
    EXPECT_EQ(found.error, "");
  }
}

TEST(AgentRequests, PeopleMayTypeLines) {
  const Read found = read("ping\n\r\nSET  k \"a b\" PX 5\r\n", 100);
  EXPECT_EQ(found.commands, (std::vector<Arguments>{{"ping"}, {"SET", "k", "a b", "PX", "5"}}));
}

TEST(AgentRequests, NothingIsReadAfterASignOfHttp) {
  for (const std::string sign :
       {"POST / HTTP/1.1", "PUT /x HTTP/1.0", "PATCH /x HTTP/1.1", "DELETE /x HTTP/1.1", "GET /x HTTP/1.1",
        "DEL job HTTP/1.1", "GET '/x HTTP/1.1", "PRI * HTTP/2.0", "post", "Host: a", "hOST:a:80",
        "*1\r\n$4\r\nPOST", "*2\r\n$5\r\nhost:\r\n$1\r\na"}) {
    const std::string bytes = "MULTI\r\n" + sign + "\r\n\r\nDEL job\r\nEXEC\r\n";
    for (std::size_t piece = 1; piece <= bytes.size(); ++piece) {
      const Read found = read(bytes, piece);
      EXPECT_EQ(found.commands, std::vector<Arguments>{{"MULTI"}}) << sign << ", in pieces of " << piece;
      EXPECT_TRUE(found.is_http) << sign << ", in pieces of " << piece;
    }
  }
}

TEST(AgentRequests, KeysAndValuesMayLookLikeHttp) {
  const Read found = read(
      "GET POST\r\nGET Host:\r\nPOSTPONE\r\nECHO \"GET / HTTP/1.1\"\r\n*2\r\n$3\r\nGET\r\n$10\r\n/ "
      "HTTP/1.1\r\n",
      100);
  EXPECT_EQ(found.commands.size(), 5U);
  EXPECT_EQ(found.error, "");
  EXPECT_FALSE(read("*x\r\n", 100).is_http);
}

TEST(AgentRequests, SizesAreRefusedBeforeTheirBytesCome) {
  // Exact text: the agent reproduces Redis's protocol errors.
  EXPECT_EQ(read("*2\r\n$3\r\nSET\r\n$1073741824\r\n", 100).error, "ERR Protocol error: invalid bulk length");
  EXPECT_EQ(read("*1000000000\r\n", 100).error, "ERR Protocol error: invalid multibulk length");
  EXPECT_EQ(read("*1\r\n$-5\r\n", 100).error, "ERR Protocol error: invalid bulk length");
  EXPECT_EQ(read("*1\r\nPING\r\n", 100).error, "ERR Protocol error: expected '$'");
  EXPECT_EQ(read(std::string(RequestParser::kMaxLine + 2, 'x'), 5000).error,
            "ERR Protocol error: too big inline request");
}

}  // namespace
}  // namespace redlock::agent
