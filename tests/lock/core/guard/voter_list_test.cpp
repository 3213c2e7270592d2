// The text of the list of nodes, which old and new clients read for years, and which copy of it counts.
#include "lock/core/guard/voter_list.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace redlock::core {
namespace {

VoterRecord record() {
  VoterRecord record{{0xabc, 7}, 1, Deployment("shop"), {}};
  record.list = {0x1234, 2, 5, {{{"a:1"}, false}, {{"b:2", "10.0.0.2:2"}, false}, {{"c:3"}, true, "d:4"}}};
  return record;
}

TEST(VoterList, SurvivesItsText) {
  EXPECT_EQ(
      format_voters(record()),
      "voters1 0000000000000abc0000000000000007 2 0000000000001234 2 5 shop a:1 b:2,10.0.0.2:2 -c:3>d:4");
  EXPECT_EQ(parse_voters(format_voters(record())), record());
  VoterRecord nobody = record();
  nobody.place.reset();
  EXPECT_EQ(parse_voters(format_voters(nobody)), nobody);
}

TEST(VoterList, KeepsNamesWithAnyCharacters) {
  VoterRecord odd = record();
  odd.list.nodes[0].names = {"/run/my redis,100%.sock", "-minus", "[::1]:6379", "ü\n", "a>b"};
  EXPECT_EQ(parse_voters(format_voters(odd)), odd);
}

TEST(VoterList, ALocalAddressIsOfOneHostOnly) {
  for (const char* local : {"localhost:6379", "127.0.0.1:7001/3", "[::1]:6379", "/run/redis.sock",
                            "0.0.0.0:1", "r1@localhost:26379", "localhost.localdomain:1"})
    EXPECT_EQ(name_on_list(local, "web5"), "web5/" + std::string(local));
  for (const char* global : {"redis5:6379", "10.0.0.127:6379", "[2001:db8::1]:6379", "r1@10.0.0.1:26379"})
    EXPECT_EQ(name_on_list(global, "web5"), global);
  EXPECT_EQ(name_on_list("localhost:6379", ""), "localhost:6379");
  EXPECT_EQ(without_host("web5/a:1, web5/b:2; 'web5/c:3', old-web5/d:4", "web5"),
            "a:1, b:2; 'c:3', old-web5/d:4");
}

TEST(VoterList, RefusesWhatNoClientWrote) {
  const std::string text = format_voters(record());
  for (const std::string& wrong :
       {std::string(), std::string("voters2"), text + " ", text + " ,", text + " d:4,", "voters1 " + text,
        text.substr(0, text.find(" a:1")), text.substr(0, 30), text + " " + std::string(70000, 'x')})
    EXPECT_FALSE(parse_voters(wrong)) << wrong.substr(0, 100);
  std::string elsewhere = text;
  elsewhere.replace(elsewhere.find(" 2 "), 3, " 4 ");  // the fourth of three nodes
  EXPECT_FALSE(parse_voters(elsewhere));
  for (std::size_t end = 0; end < text.find(" a:1"); ++end) EXPECT_FALSE(parse_voters(text.substr(0, end)));
}

TEST(VoterList, OnlyTheNodesThatStayVote) {
  VoterRecord one = record();
  EXPECT_TRUE(one.votes());
  one.place = 2;
  EXPECT_FALSE(one.votes()) << "it is leaving";
  one.place.reset();
  EXPECT_FALSE(one.votes());
  EXPECT_EQ(names_of(one.list), "a:1, b:2, d:4");
}

TEST(VoterList, TheNewestCopyOfMostNodesCounts) {
  VoterRecord old_copy = record(), new_copy = record(), foreign = record();
  new_copy.list.changes = 3;
  foreign.list.id = 1;
  foreign.list.changes = 9;
  const std::array<const VoterRecord*, 4> copies{&foreign, nullptr, &new_copy, &old_copy};
  EXPECT_EQ(newest_list(copies), &new_copy.list);
  const std::array<const VoterRecord*, 2> tie{&old_copy, &foreign};
  const std::array<const VoterRecord*, 2> other_order{&foreign, &old_copy};
  EXPECT_EQ(newest_list(tie), newest_list(other_order));
  EXPECT_EQ(newest_list({}), nullptr);
}

TEST(VoterList, EscapesExactlyTheCharactersOfItsFormat) {
  VoterRecord odd = record();
  odd.list.nodes = {{{"-a-b!~"}}, {{" ,%>\x7f\t"}, true, "-,"}};
  EXPECT_TRUE(format_voters(odd).ends_with(" shop %2da-b!~ -%20%2c%25%3e%7f%09>%2d%2c"))
      << format_voters(odd);
  EXPECT_EQ(parse_voters(format_voters(odd)), odd);
}

TEST(VoterList, HasLimitsForNodesNamesAndLength) {
  const auto is_readable = [](std::size_t nodes, std::size_t names, std::size_t length = 0) {
    VoterRecord large = record();
    large.place = nodes == 0 ? std::nullopt : std::optional(nodes - 1);
    large.list.nodes.assign(nodes, {std::vector<std::string>(names, "n")});
    if (length > 0) large.list.nodes[0].names[0].append(length - format_voters(large).size(), 'n');
    return parse_voters(format_voters(large)) == large;
  };
  EXPECT_TRUE(is_readable(1, 1));
  EXPECT_TRUE(is_readable(15, 8, 65536));
  EXPECT_FALSE(is_readable(15, 8, 65537));
  EXPECT_FALSE(is_readable(16, 8));
  EXPECT_FALSE(is_readable(15, 9));
  EXPECT_FALSE(is_readable(0, 1));
  EXPECT_FALSE(is_readable(2, 0));
}

TEST(VoterList, RefusesEveryMalformedField) {
  for (const auto& [right, wrong] : {std::pair("0abc0", "0abg0"),
                                     {"07 2", "0g 2"},
                                     {" 2 0", " x 0"},
                                     {"1234", "123g"},
                                     {" 2 5", " x 5"},
                                     {" 2 5", " 02 5"},
                                     {" 5 ", " 5x "},
                                     {"shop", "sh/op"},
                                     {"a:1", "a%zz"},
                                     {"a:1", "a%2"},
                                     {"d:4", "d%"},
                                     {"-c:3", "-"}}) {
    std::string text = format_voters(record());
    text.replace(text.find(right), std::string_view(right).size(), wrong);
    EXPECT_FALSE(parse_voters(text)) << text;
  }
}

TEST(VoterList, EveryFormOfALoopbackAddressIsLocal) {
  const std::vector<std::string> local{"ip6-loopback:1", "[::]:1", "[::ffff:127.0.0.1]:1", "r1@127.0.0.1:1"};
  EXPECT_EQ(names_on_list(local, "h"),
            (std::vector<std::string>{"h/ip6-loopback:1", "h/[::]:1", "h/[::ffff:127.0.0.1]:1",
                                      "h/r1@127.0.0.1:1"}));
  EXPECT_EQ(without_host("/run/a.sock", ""), "/run/a.sock");
}

TEST(VoterList, TheChoiceOfAListDoesNotDependOnTheOrderOfTheCopies) {
  VoterRecord old_copy = record(), new_copy = record(), lower_id = record();
  new_copy.list.additions = 6;
  lower_id.list.id = 1;
  std::array<const VoterRecord*, 4> copies{&old_copy, &new_copy, &lower_id, nullptr};
  std::ranges::sort(copies);
  do {
    EXPECT_EQ(newest_list(copies), &new_copy.list);
  } while (std::ranges::next_permutation(copies).found);
  // Clients of all versions must break a tie in the same way.
  EXPECT_EQ(newest_list(std::array<const VoterRecord*, 2>{&old_copy, &lower_id}), &lower_id.list);
}

TEST(VoterList, KeepsTheLargestNumbers) {
  const VoterRecord large{
      {UINT64_MAX, UINT64_MAX}, 0, Deployment("shop"), {UINT64_MAX, UINT32_MAX, UINT32_MAX, {{{"a"}}}}};
  EXPECT_EQ(parse_voters(format_voters(large)), large);
}

}  // namespace
}  // namespace redlock::core
