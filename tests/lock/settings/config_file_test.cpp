// How settings files are read, and the one-line error for each mistake.
#include "lock/settings/config_file.h"

#include <gtest/gtest.h>

#include <random>
#include <string>

#include "lock/config/text/visible_text.h"
#include "lock/settings/node_list.h"
#include "lock/settings/settings.h"
#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock::settings {
namespace {

using namespace std::string_literals;
using redlock::test::Facts;
using redlock::test::mentions;

std::string value(const std::string& text, const std::string& name) {
  const auto file = parse_config("f", text);
  if (!file) return "error: " + file.error();
  const auto entry = file->entries.find(name);
  return entry == file->entries.end() ? "none" : entry->second.value;
}

TEST(ConfigFile, ASemicolonAfterASpaceBeginsAComment) {
  for (const auto& [line, value] : {std::pair{"max-ttl = 40s ; ours", "40s"},
                                    {"deployment = shop\t; ours", "shop"},
                                    {"prefix = a;b", "a;b"},
                                    {"prefix = \"a ; b\"", "a ; b"},
                                    {"nodes = redis://a ; redis://b", "redis://a ; redis://b"},
                                    {"nodes = a:1 ; b:1", "a:1 ; b:1"}}) {
    const auto file = parse_config("f", line);
    ASSERT_TRUE(file) << file.error();
    EXPECT_EQ(file->entries.begin()->second.value, value);
  }
}

TEST(ConfigFile, NamesAndValues) {
  const std::string text =
      "\xef\xbb\xbf# comment \x01\xff\n"
      "; another\r\n"
      "\r\n"
      "  nodes =redis://a,redis://b\r\n"
      "\tprefix\t=\t\"  p = q #r \"\n"
      "ttl=20s";
  EXPECT_EQ(value(text, "nodes"), "redis://a,redis://b");
  EXPECT_EQ(value(text, "prefix"), "  p = q #r ");
  EXPECT_EQ(value(text, "ttl"), "20s");
  EXPECT_EQ(value(text, "color"), "none");
  EXPECT_EQ(parse_config("f", text)->entries.find("ttl")->second.line, 6);
  EXPECT_EQ(value("prefix =", "prefix"), "");
  EXPECT_EQ(value("prefix = \"\"", "prefix"), "");
  EXPECT_EQ(value("prefix = \"", "prefix"), "\"");
  EXPECT_EQ(value("prefix = gr\u00f6\u00dfe:", "prefix"), "gr\u00f6\u00dfe:");
  EXPECT_TRUE(parse_config("f", "")->entries.empty());
}

TEST(ConfigFile, QuotesAndCommentsAsPeopleWriteThem) {
  const std::pair<const char*, const char*> lines[] = {
      {"nodes = \"redis://a,redis://b\"", "redis://a,redis://b"},
      {"nodes = 'redis://a,redis://b'   # both", "redis://a,redis://b"},
      {"nodes = \"redis://a,redis://b\" # both", "redis://a,redis://b"},
      {"nodes = redis://a,redis://b # both", "redis://a,redis://b"},
      {"nodes = redis://a,redis://b\t# both", "redis://a,redis://b"},
      {"nodes = redis://:p#w@a", "error: "},  // the '#' belongs to the URL, which is invalid itself
  };
  for (const auto& [line, nodes] : lines)
    EXPECT_EQ(value(line, "nodes").substr(0, std::string(nodes).size()), nodes) << line;
  EXPECT_EQ(value("ttl = '20s'", "ttl"), "20s");
  EXPECT_EQ(value("ttl = 20 s # longer", "ttl"), "20 s");
  EXPECT_EQ(value("ttl =\u00a020s\u00a0\u00a0#\u00a0longer", "ttl"), "20s");
  EXPECT_EQ(value("nodes = redis://a,\u00a0redis://b\u00a0", "nodes"), "redis://a, redis://b");
  EXPECT_EQ(value("ttl = 20s # longer", "ttl"), "20s");
  EXPECT_EQ(value("tls-server-name = \"a # b\"", "tls-server-name"), "a # b");
  EXPECT_THAT(value("ttl = # later", "ttl"), HasSubstr("'ttl' has no value"));
}

TEST(ConfigFile, TheNodesMayGoOnForSeveralLines) {
  for (const std::string nodes :
       {"['redis://a', 'redis://b?db=1'] # both",
        "[ # ours\n  'redis://a', # first\n\n  # 'redis://c',\n  'redis://b?db=1',\n]",
        "\n[\n'redis://a',\n'redis://b?db=1'\n]", "redis://a, \\\n  redis://b?db=1",
        "redis://a,\nredis://b?db=1", "\n\tredis://a\n\t# nodes in the second zone\n\tredis://b?db=1",
        "\n- redis://a\n- redis://b?db=1", "\"redis://a,\n  redis://b?db=1\"",
        "\"\"\"\n  redis://a\n  redis://b?db=1\n\"\"\""}) {
    const std::string text = "nodes = " + nodes + "\n\n  ttl = 20s\n";
    EXPECT_EQ(parse_nodes("X", value(text, "nodes")),
              (std::vector<std::string>{"redis://a", "redis://b?db=1"}))
        << text;
    EXPECT_EQ(value(text, "ttl"), "20s") << text;
  }
}

TEST(ConfigFile, APrefixMayHaveQuotesAndAComment) {
  const std::pair<std::string, std::string> lines[] = {{"lock: # ours", "lock:"},
                                                       {"'lock:'", "lock:"},
                                                       {"\"lock:\" ; ours", "lock:"},
                                                       {"' lock:'", " lock:"},
                                                       {"\"\" # none", ""},
                                                       {"\"#jobs:\"", "#jobs:"},
                                                       {"a#b", "a#b"},
                                                       {"\"a # 'b'\"", "a # 'b'"},
                                                       {"'\"a\" # b'", "\"a\" # b"},
                                                       {"\"a\"b\"", "a\"b"},
                                                       {"it's", "it's"}};
  for (const auto& [written, prefix] : lines) EXPECT_EQ(value("prefix = " + written, "prefix"), prefix);
}

// A client that guessed wrong would share no locks with the others.
TEST(ConfigFile, APrefixWithTwoReadingsIsRefused) {
  for (const std::string written : {"#jobs:", "; none", "\"new:\" # was \"old:\""})
    EXPECT_TRUE(
        mentions(value("prefix = " + written, "prefix"), {"error: f:1: prefix", "quotes", "comment"}));
}

TEST(ConfigFile, APrefixThatLooksPastedNeedsQuotes) {
  for (const std::string prefix : {"\u00a0lock:", "lock:\u00a0# ours", "lock:\u200b", "\u201clock:\u201d"}) {
    EXPECT_TRUE(
        mentions(value("prefix =" + prefix, "prefix"), {"error: f:1:", "prefix", "retype", "quotes"}));
    EXPECT_EQ(value("prefix = \"" + prefix + '"', "prefix"), prefix);
  }
}

TEST(ConfigFile, AByteOrderMarkAndLineEndingsChangeNothing) {
  for (const char* saved : {"ttl = 20s\nprefix = \u00f6:\n", "\ufeffttl = 20s\r\nprefix = \u00f6:\r\n",
                            "ttl = 20s\rprefix = \u00f6:\r"}) {
    EXPECT_EQ(value(saved, "ttl"), "20s");
    EXPECT_EQ(value(saved, "prefix"), "\u00f6:");
  }
}

// Editors on Windows write UTF-16 if the user chooses "Unicode". The last file is Latin-1.
TEST(ConfigFile, OtherEncodingsAreRefused) {
  for (const std::string& saved :
       {"\xff\xfe#\0\n\0"s, "\xfe\xff\0#\0\n"s, "#\0\n\0"s, "\0#\0\n"s, "prefix = \xf6:\n"s})
    EXPECT_TRUE(mentions(value(saved, "prefix"), {"error: f:", "not UTF-8", "save it as UTF-8"}));
}

TEST(ConfigFile, EveryMistakeIsOneLineWithItsPlace) {
  const std::string shortened = "'" + std::string(40, 'x') + "...'";
  const std::pair<std::string, Facts> mistakes[] = {
      {"ttl", {"f:1:", "missing '='", "NAME = VALUE"}},
      {"\n\nttl 10s\n", {"f:3:", "missing '='"}},
      {"= 10s", {"f:1:", "missing name"}},
      {"ttl =", {"f:1:", "'ttl'", "no value"}},
      {"[run]", {"f:1:", "sections"}},
      {"ttl = 1s\n# x\nttl = 2s", {"f:3:", "'ttl'", "line 1"}},
      {"ttl = 10", {"f:1: ttl:", "\"10\"", "no unit"}},
      {"nodes = redis://u:geheim@h:x", {"f:1: nodes: "}},
      {"tls-no-verify = yes", {"f:1: tls-no-verify:", "'yes'", "true", "false"}},
      {"color = blue", {"f:1: color:", "'blue'", "auto", "always", "never"}},
      {"no-line = true;", {"f:1: no-line:", "';'", "comment", "'#'"}},
      {"nodes = redis://a ; ours", {"f:1: nodes:", "';'", "comment"}},
      {"nodes = redis://a ; redis://b:x", {"f:1: nodes: URL 2:", "port", "65535"}},
      {"nodes = [\n  'redis://a',\nttl = 1s", {"f:1: nodes:", "bracket"}},
      {"nodes = redis://a, \\\nttl = 1s", {"f:1: nodes:", "backslash"}},
      {"nodes = a:1,\n  b:1\n  ttl:10", {"f:3:", "missing '='"}},
      {"nodes = redis://a\n#nodes = redis://b,\n  redis://c", {"f:3:", "missing '='"}},
      {"nodes = a:1\nb:1", {"f:2:", "indented"}},
      {"nodes = redis://a\n[run]", {"f:2:", "sections"}},
      {"ttl = x ; ours", {"f:1: ttl:", "\"x\"", "begin"}},
      {"tl = 1s", {"f:1:", "unknown setting", "'tl'", "'ttl'"}},
      {"Nodes = x", {"f:1:", "'Nodes'", "'nodes'"}},
      {"max_ttl = 1s", {"f:1:", "'max_ttl'", "'max-ttl'"}},
      {"nodse = x", {"'nodse'", "'nodes'"}},
      {"something-else = 1", {"unknown setting", "'something-else'", "nodes", "max-ttl"}},
      {"--ttl = 1s", {"'--ttl'", "'ttl'"}},
      {"password = geheim", {"f:1:", "password-file = FILE"}},
      {"ttl = 1\x01s", {"f:1:", "byte 8", "UTF-8"}},
      {"ttl = \xff", {"f:1:", "byte 7", "UTF-8"}},
      {"ttl = 1s\0"s, {"f:1:", "byte 9", "UTF-8"}},
      {"\x7f"
       "ELF\x02",
       {"f:1:", "byte 1", "UTF-8"}},
      {std::string(60000, 'x') + " = 1", {"unknown setting", shortened}},
  };
  for (const auto& [text, facts] : mistakes) {
    const auto file = parse_config("f", text);
    ASSERT_FALSE(file) << text;
    EXPECT_TRUE(mentions(file.error(), facts));
    EXPECT_EQ(options::first_unprintable(file.error()), std::nullopt) << file.error();
    EXPECT_THAT(file.error(), Not(HasSubstr("geheim")));
  }
}

// Any bytes give either known settings, or one printable error line that names the place.
TEST(ConfigFile, AnyBytesAreReadOrRefused) {
  std::mt19937 random(7);
  const std::string pieces[] = {"nodes",          "ttl",      "=",    " ",   "\n", "\r\n",  "\"",  "#", "[",
                                "redis://u:pw@h", "\xc3\xb6", "\xff", "\0"s, "\t", "color", "10s", "-", ",",
                                "nodes =",        "]",        "\\"};
  int read = 0;
  for (int round = 0; round < 20000; ++round) {
    std::string text;
    for (auto n = random() % 12; n > 0; --n)
      text += random() % 8 == 0 ? std::string(1, static_cast<char>(random() % 256))
                                : pieces[random() % std::size(pieces)];
    const auto file = parse_config("f", text);
    if (file) {
      ++read;
      for (const auto& [name, entry] : file->entries) EXPECT_NE(find_setting(name), nullptr) << name;
    } else {
      EXPECT_EQ(file.error().substr(0, 2), "f:");
      EXPECT_EQ(options::first_unprintable(file.error()), std::nullopt) << file.error();
    }
  }
  EXPECT_GT(read, 1000);
  EXPECT_LT(read, 19000);
}

}  // namespace
}  // namespace redlock::settings
