// How settings files are read, and the one-line error for each mistake.
#include "cli/settings/config_file.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <string>

#include "cli/settings/settings.h"
#include "cli/system/text.h"
#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock::cli {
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
  // No-break spaces belong to the prefix. A # after one of them begins no comment.
  EXPECT_EQ(value("prefix =\u00a0lock:\u00a0# ours", "prefix"), "\u00a0lock:\u00a0# ours");
  EXPECT_EQ(value("ttl = 20s # longer", "ttl"), "20s");
  EXPECT_EQ(value("tls-server-name = \"a # b\"", "tls-server-name"), "a # b");
  EXPECT_THAT(value("ttl = # later", "ttl"), HasSubstr("'ttl' has no value"));
}

// Version 0.1.0 takes quotes and comments for a part of the prefix. Clients of both versions would then have
// different prefixes, and could hold the same lock at once. So such lines are refused.
TEST(ConfigFile, APrefixThatVersion010ReadsDifferentlyIsRefused) {
  struct Line {
    std::string written, same, old_prefix, meant, new_prefix;
  };
  const Line lines[] = {
      {"prefix = lock: # ours", "prefix = \"lock: # ours\"", "lock: # ours", "prefix = lock: ", "lock:"},
      {"prefix = 'lock:'", "prefix = \"'lock:'\"", "'lock:'", "prefix = lock: ", "lock:"},
      {"prefix = \"lock:\" # ours", "prefix = \"\"lock:\" # ours\"", "\"lock:\" # ours",
       "prefix = lock: ", "lock:"},
      {"prefix = # none", "prefix = \"# none\"", "# none", "prefix = \"\" ", ""},
      {"prefix = ' lock:'", "prefix = \"' lock:'\"", "' lock:'", "prefix = \" lock:\" ", " lock:"},
  };
  for (const Line& line : lines) {
    const std::string error = value("\n" + line.written, "prefix");
    EXPECT_TRUE(error.starts_with("error: f:2: ")) << line.written << ": " << error;
    EXPECT_TRUE(mentions(error, {"0.1.0", line.same}));
    EXPECT_TRUE((error + " ").ends_with(line.meant)) << error;
    EXPECT_EQ(value(line.same, "prefix"), line.old_prefix);
    EXPECT_EQ(value(line.meant, "prefix"), line.new_prefix);
  }
  EXPECT_EQ(value("prefix = a#b", "prefix"), "a#b");
  EXPECT_EQ(value("prefix = \"a # 'b'\"", "prefix"), "a # 'b'");
  EXPECT_EQ(value("prefix = it's", "prefix"), "it's");
}

// Returns the prefix that version 0.1.0 reads: all text after '=', without whitespace at its ends and
// without one pair of double quotes.
std::string as_0_1_0_reads(std::string_view line) {
  std::string_view rest = trimmed(line.substr(line.find('=') + 1));
  if (rest.size() >= 2 && rest.front() == '"' && rest.back() == '"') rest = rest.substr(1, rest.size() - 2);
  return std::string(rest);
}

// The error for a refused line suggests a new line. Clients with the new line must share locks with clients
// of version 0.1.0 that read the old one.
TEST(ConfigFile, TheSuggestedPrefixIsTheOldOneToTheByte) {
  for (const std::string& written :
       {"lock: # ours"s, "gr\u00f6\u00dfe: # ours"s, "'gr\u00f6\u00dfe:'"s, "lock:\\x09 # a\\b"s,
        "lock:\\ #"s, "\"a\" \"b\" # \"c\" '"s, "'\"a\"'"s, "\"'a'\" # b"s, "'a # b'"s, "'a # b' # c"s,
        "' a '"s, "''"s, "a   b   #   c"s, "\"lock: \" # ours   "s}) {
    const std::string line = "prefix = " + written;
    const std::string error = value(line, "prefix");
    const std::string same = "prefix = \"" + as_0_1_0_reads(line) + "\"";
    ASSERT_TRUE(mentions(error, {same}));
    EXPECT_EQ(value(same, "prefix"), as_0_1_0_reads(line)) << same;
    EXPECT_EQ(as_0_1_0_reads(same), as_0_1_0_reads(line)) << same;
    // The error ends with another suggestion, for users who switch all clients.
    ASSERT_GT(error.rfind("prefix = "), error.find(same)) << error;
    const std::string meant = error.substr(error.rfind("prefix = "));
    EXPECT_EQ(value(meant, "prefix"), as_0_1_0_reads(meant)) << meant;
  }
}

// If a user copies a line from a terminal, tabs become spaces, and no-break spaces may get lost. The copy
// would set another prefix. So the error suggests no line with such characters.
TEST(ConfigFile, NoPrefixIsSuggestedThatCopyingWouldChange) {
  const std::pair<const char*, const char*> lines[] = {
      {"prefix = lock:\t# ours", "lock:\\x09# ours"},
      {"prefix = lock:\u00a0 # ours", "lock:<U+00A0> # ours"},
      {"prefix = 'lock:\u200b'", "'lock:<U+200B>'"},
      {"prefix = a://b:geheim@c # ours", "password"},
  };
  for (const auto& [line, shown] : lines) {
    const std::string error = value(line, "prefix");
    EXPECT_THAT(error, Not(HasSubstr("prefix = \"")));
    EXPECT_THAT(error, Not(HasSubstr("geheim")));
    EXPECT_TRUE(mentions(error, {"double quotes", shown}));
    // The error says to put double quotes around the whole old value. Do that here: the result must be the
    // prefix that version 0.1.0 reads.
    const std::string old = as_0_1_0_reads(line);
    EXPECT_EQ(value("prefix = \"" + old + "\"", "prefix"), old);
  }
}

// Editors on Windows write UTF-16 if the user chooses "Unicode".
TEST(ConfigFile, EveryEncodingOfTextEditors) {
  const std::string text = "# gr\u00f6\u00dfe\nttl = 20s\nprefix = \u00f6:\n";
  const auto utf16 = [&](bool little) {
    std::u16string units = u"\ufeff# gr\u00f6\u00dfe\r\nttl = 20s\r\nprefix = \u00f6:\r\n";
    std::string bytes;
    for (const char16_t unit : units) {
      const char high = static_cast<char>(unit >> 8);
      const char low = static_cast<char>(unit & 0xff);
      bytes += little ? std::string{low, high} : std::string{high, low};
    }
    return bytes;
  };
  std::string with_returns = text;
  std::replace(with_returns.begin(), with_returns.end(), '\n', '\r');
  for (const std::string& saved : {text, "\xef\xbb\xbf" + text, utf16(true), utf16(false), with_returns}) {
    EXPECT_EQ(value(saved, "ttl"), "20s");
    EXPECT_EQ(value(saved, "prefix"), "\u00f6:");
  }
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
      {"prefix = lock: ; ours", {"f:1:", "prefix", "0.1.0"}},
      {"prefix = \"lock:\" ; ours", {"f:1:", "prefix", "0.1.0"}},
      {"no-line = true;", {"f:1: no-line:", "';'", "comment", "'#'"}},
      {"nodes = redis://a ; ours", {"f:1: nodes:", "';'", "comment"}},
      {"nodes = redis://a ; redis://b:x", {"f:1: nodes: URL 2:", "port", "65535"}},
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
    EXPECT_EQ(first_unprintable(file.error()), std::nullopt) << file.error();
    EXPECT_THAT(file.error(), Not(HasSubstr("geheim")));
  }
}

// Any bytes give either known settings, or one printable error line that names the place.
TEST(ConfigFile, AnyBytesAreReadOrRefused) {
  std::mt19937 random(7);
  const std::string pieces[] = {"nodes",          "ttl",      "=",    " ",   "\n", "\r\n",  "\"",  "#", "[",
                                "redis://u:pw@h", "\xc3\xb6", "\xff", "\0"s, "\t", "color", "10s", "-", ","};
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
      EXPECT_EQ(first_unprintable(file.error()), std::nullopt) << file.error();
    }
  }
  EXPECT_GT(read, 1000);
  EXPECT_LT(read, 19000);
}

}  // namespace
}  // namespace redlock::cli
