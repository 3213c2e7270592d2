// Decodes replies: every type, every limit and every protocol error. The result must not depend on how the
// bytes are split.
#include <gtest/gtest.h>

#include <limits>
#include <string>

#include "lock/redis/codec.h"
#include "tests/lock/redis/value_text.h"
#include "tests/support/substrings.h"

namespace redlock::redis {
namespace {

using Status = Decoder::Status;
using namespace std::string_literals;

// Feeds `bytes` to the decoder in pieces of `piece` bytes. Returns the decoded values as text, and after a
// protocol error also the decoder's description of it.
std::string decode(std::string_view bytes, std::size_t piece, DecoderLimits limits = {}) {
  Decoder decoder(limits);
  std::string out;
  Value value;  // used for all replies, as the library does; no data of an earlier reply may remain in it
  while (true) {
    switch (decoder.next(value)) {
      case Status::value:
        out += to_text(value) + " ";
        continue;
      case Status::broken:
        return out + "broken: " + decoder.problem();
      case Status::need_more:
        break;
    }
    if (bytes.empty()) return out;
    decoder.feed(bytes.substr(0, piece));
    bytes.remove_prefix(std::min(piece, bytes.size()));
  }
}

// Decodes `bytes` in one piece and returns the result. Checks that smaller pieces give the same values, and
// that they end in a protocol error exactly if the whole text does.
std::string decode(std::string_view bytes, DecoderLimits limits = {}) {
  auto whole = decode(bytes, std::max<std::size_t>(bytes.size(), 1), limits);
  for (const std::size_t piece : {1U, 2U, 3U, 7U, 64U}) {
    const auto cut = decode(bytes, piece, limits);
    EXPECT_EQ(cut.substr(0, cut.find("broken")), whole.substr(0, whole.find("broken"))) << piece;
    EXPECT_EQ(!has_substr(cut, "broken"), !has_substr(whole, "broken"))
        << piece << ": " << whole << " | " << cut;
  }
  return whole;
}

TEST(Decoder, DecodesEveryTypeOfResp2) {
  const std::pair<std::string, std::string> cases[] = {
      {"+OK\r\n", "+OK "},
      {"+\r\n", "+ "},
      {"-ERR no\r\n", "-ERR no "},
      {":1\r\n", ":1 "},
      {":0\r\n", ":0 "},
      {":-2\r\n", ":-2 "},
      {":9223372036854775807\r\n", ":9223372036854775807 "},
      {":-9223372036854775808\r\n", ":-9223372036854775808 "},
      {"$-1\r\n", "nil "},
      {"*-1\r\n", "nil "},
      {"$0\r\n\r\n", "$ "},
      {"$3\r\nabc\r\n", "$abc "},
      {"$2\r\n\r\n\r\n", "$\\x0d\\x0a "},
      {"$3\r\na\0b\r\n"s, "$a\\x00b "},
      {"+a\0b\r\n"s, "+a\\x00b "},
      {"*0\r\n", "[] "},
      {"*2\r\n:1\r\n$1\r\na\r\n", "[:1 $a] "},
      {"*3\r\n-ERR inner\r\n$-1\r\n*-1\r\n", "[-ERR inner nil nil] "},
      {"*2\r\n*2\r\n:1\r\n:2\r\n*0\r\n", "[[:1 :2] []] "},
      {"*1\r\n*1\r\n*1\r\n*1\r\n+deep\r\n", "[[[[+deep]]]] "},
      {"+OK\r\n:1\r\n$-1\r\n*1\r\n:7\r\n+OK\r\n", "+OK :1 nil [:7] +OK "},
  };
  for (const auto& [bytes, right] : cases) EXPECT_EQ(decode(bytes), right);
}

// The decoder converts RESP3 types to those of RESP2: alone, inside other values, and between replies in
// RESP2.
TEST(Decoder, DecodesResp3AsTypesOfResp2) {
  const std::pair<std::string, std::string> cases[] = {
      {"_\r\n", "nil "},
      {"#t\r\n#f\r\n", ":1 :0 "},
      {",1.5\r\n,inf\r\n", "+1.5 +inf "},
      {"(3492890328409238509324850943850943825024385\r\n", "+3492890328409238509324850943850943825024385 "},
      {"=4\r\ntxt:\r\n=8\r\ntxt:a\r\nb\r\n", "$ $a\\x0d\\x0ab "},
      {"~2\r\n:1\r\n_\r\n", "[:1 nil] "},
      {"%0\r\n", "[] "},
      {"%1\r\n+a\r\n~1\r\n,2\r\n", "[+a [+2]] "},
      {"%5\r\n:1\r\n:2\r\n:3\r\n:4\r\n:5\r\n:6\r\n:7\r\n:8\r\n:9\r\n_\r\n",
       "[:1 :2 :3 :4 :5 :6 :7 :8 :9 nil] "},
      {">0\r\n", ">[] "},
      {">3\r\n$7\r\nmessage\r\n$1\r\na\r\n$1\r\nb\r\n", ">[$message $a $b] "},
      {"$-1\r\n>1\r\n+x\r\n*1\r\n+x\r\n=5\r\ntxt:y\r\n+OK\r\n", "nil >[+x] [+x] $y +OK "},
  };
  for (const auto& [bytes, right] : cases) EXPECT_EQ(decode(bytes), right);
}

TEST(Decoder, AnIncompleteReplyYieldsNoValue) {
  for (const std::string bytes : {"+OK\r\n", ":1\r\n", "$3\r\nabc\r\n", "*2\r\n*1\r\n:1\r\n$1\r\na\r\n",
                                  "$-1\r\n", "_\r\n", "=5\r\ntxt:a\r\n", ">2\r\n%1\r\n+a\r\n_\r\n#t\r\n"})
    for (std::size_t size = 0; size < bytes.size(); ++size)
      EXPECT_EQ(decode(std::string_view(bytes).substr(0, size), 1), "") << size << " of " << bytes;
}

TEST(Decoder, ReportsWhyBytesAreNotResp) {
  const std::pair<std::string, const char*> cases[] = {
      {"HTTP/1.1 400 Bad Request\r\nX: y\r\n\r\n", "\"HTTP/1.1 400 Bad Request\""},
      {"hello", "RESP"},
      {"\r\n", "RESP"},
      {"\0"s, "RESP"},
      {"\xff\xfe", "RESP"},
      {"\x15\x03\x03\x00\x02", "TLS"},
      {"!5\r\nerror\r\n", "'!'"},
      {"|1\r\n+a\r\n+b\r\n:1\r\n", "'|'"},
      {"_0\r\n", "null"},
      {"#true\r\n", "boolean"},
      {"=3\r\ntxt\r\n", "verbatim"},
      {"=-1\r\n", "length"},
      {"%-1\r\n", "length"},
      {"~-1\r\n", "length"},
      {">-1\r\n", "length"},
      {"*?\r\n", "length"},
      {"$?\r\n", "length"},
      {"*1\r\n>1\r\n:1\r\n", "push"},
      {",x\ry\r\n", "line ending"},
      {"%4096\r\n", "elements"},
      {"%9223372036854775807\r\n", "elements"},
      {"+OK\n", "line feed"},
      {"+O\rK\r\n", "line ending"},
      {"+O\nK\r\n", "line"},
      {":\r\n", "integer"},
      {":01\r\n", "integer"},
      {":-0\r\n", "integer"},
      {"*2\r\n:1\r\n:x\r\n", "integer"},
      {":x\r\n", "integer"},
      {":1x\r\n", "integer"},
      {":+1\r\n", "integer"},
      {":9223372036854775808\r\n", "integer"},
      {":-9223372036854775809\r\n", "integer"},
      {"$\r\n", "length"},
      {"$x\r\n", "length"},
      {"$-2\r\n", "length"},
      {"$+1\r\na\r\n", "length"},
      {"$01\r\na\r\n", "length"},
      {"$-0\r\n\r\n", "length"},
      {"$ 1\r\na\r\n", "length"},
      {"$99999999999999999999\r\n", "length"},
      {"*-2\r\n", "length"},
      {"*x\r\n", "length"},
      {"*18446744073709551616\r\n", "length"},
      {"$1\r\nabc", "declared length"},
      {"$1\r\na\n\r", "declared length"},
      {"*1\r\nx\r\n", "RESP"},
      {"*2\r\n:1\r\nx", "RESP"},
  };
  for (const auto& [bytes, why] : cases) {
    const auto end = decode(bytes);
    EXPECT_TRUE(end.starts_with("broken: ")) << bytes << ": " << end;
    EXPECT_THAT(end, HasSubstr(why)) << bytes;
    EXPECT_LT(end.size(), 200U);
    for (const char c : end) EXPECT_TRUE(c >= ' ' && c <= '~') << end;
  }
}

TEST(Decoder, ReturnsTheRepliesBeforeAProtocolError) {
  EXPECT_TRUE(decode("+OK\r\n:1\r\nGARBAGE").starts_with("+OK :1 broken: "));
}

TEST(Decoder, AcceptsNothingAfterAProtocolError) {
  Decoder decoder;
  Value value;
  decoder.feed("oops");
  EXPECT_EQ(decoder.next(value), Status::broken);
  const auto problem = decoder.problem();
  decoder.feed("+OK\r\n");
  EXPECT_EQ(decoder.next(value), Status::broken);
  EXPECT_EQ(decoder.problem(), problem);
}

TEST(Decoder, EnforcesItsLimits) {
  DecoderLimits limits;
  limits.max_line_bytes = 8;
  limits.max_bulk_bytes = 20;
  limits.max_array_items = 4;
  limits.max_depth = 2;
  limits.max_buffered_bytes = 40;
  const auto ok = [&](const std::string& bytes) { return !has_substr(decode(bytes, limits), "broken"); };
  EXPECT_TRUE(ok("+12345678\r\n"));
  EXPECT_FALSE(ok("+123456789\r\n"));
  EXPECT_FALSE(ok("+123456789"));
  EXPECT_TRUE(ok("$20\r\n" + std::string(20, 'a') + "\r\n"));
  EXPECT_FALSE(ok("$21\r\n"));
  EXPECT_TRUE(ok("*4\r\n:1\r\n:2\r\n:3\r\n:4\r\n"));
  EXPECT_FALSE(ok("*5\r\n"));
  EXPECT_TRUE(ok("*2\r\n*1\r\n:1\r\n*1\r\n:1\r\n"));
  EXPECT_FALSE(
      ok("*2\r\n*2\r\n:1\r\n:1\r\n*1\r\n"));  // the limit counts the items of all arrays in one reply
  EXPECT_FALSE(ok("*1\r\n*1\r\n*1\r\n"));
  EXPECT_FALSE(ok("*1\r\n*1\r\n*0\r\n"));
  EXPECT_TRUE(ok("*1\r\n*1\r\n*-1\r\n"));
  EXPECT_TRUE(ok("*3\r\n+12345678\r\n+12345678\r\n+12345678\r\n"));  // 37 bytes; the limit is 40
  EXPECT_FALSE(ok("*4\r\n+12345678\r\n+12345678\r\n+12345678\r\n+1\r\n"));
  // The decoder refuses a string that is too long as soon as it reads the length, before the data arrive.
  EXPECT_FALSE(ok("*2\r\n$20\r\n" + std::string(20, 'a') + "\r\n$20\r\n"));
  EXPECT_FALSE(ok("*2147483647\r\n"));
  EXPECT_FALSE(ok("$536870912\r\n"));
  std::string many;  // the limits apply to each reply, not to the sum of all replies
  for (int i = 0; i < 50; ++i) many += "*4\r\n:1\r\n:2\r\n:3\r\n:4\r\n";
  EXPECT_TRUE(ok(many));
}

// After such a reply the decoder replaces hiredis's reader, to free its buffer.
TEST(Decoder, ContinuesAfterALargeReply) {
  const std::string text(100'000, 'x');
  EXPECT_EQ(decode(":1\r\n$100000\r\n" + text + "\r\n+OK\r\n", 4096), ":1 $" + text + " +OK ");
}

TEST(Decoder, KeepsItsStateWhenMoved) {
  Decoder first;
  first.feed("+O");
  Decoder second(std::move(first));
  second.feed("K\r\n:1");
  Value value;
  ASSERT_EQ(second.next(value), Status::value);
  EXPECT_EQ(value.text, "OK");
  Decoder third;
  third = std::move(second);
  third.feed("\r\n");
  ASSERT_EQ(third.next(value), Status::value);
  EXPECT_EQ(value.integer, 1);
}

// Sends 20 000 replies in pieces of several sizes. The decoder moves the data in its buffer meanwhile, which
// must not lose or repeat a reply.
TEST(Decoder, DecodesLongStreamsInPieces) {
  std::string bytes;
  std::string right;
  for (int i = 0; i < 20000; ++i) {
    const auto n = std::to_string(i);
    const std::string bulk(static_cast<std::size_t>(i % 97), 'x');
    const auto size = std::to_string(bulk.size());
    for (const std::string_view part :
         {":", n.c_str(), "\r\n*2\r\n$", size.c_str(), "\r\n", bulk.c_str(), "\r\n+", n.c_str(), "\r\n"})
      bytes += part;
    for (const std::string_view part : {":", n.c_str(), " [$", bulk.c_str(), " +", n.c_str(), "] "})
      right += part;
  }
  for (const std::size_t piece : {1U, 13U, 1000U, 65536U, 100000000U})
    EXPECT_EQ(decode(bytes, piece), right) << piece;
}

}  // namespace
}  // namespace redlock::redis
