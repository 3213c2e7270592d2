// Finds passwords in URLs inside any text, even if the URL is invalid.
#include "cli/settings/settings.h"

#include <gtest/gtest.h>

#include "cli/run/command_environment.h"

#include <algorithm>

namespace redlock::cli {
namespace {

TEST(MaskPasswords, EachUrlOfAText) {
  const std::pair<const char*, const char*> cases[] = {
      {"", ""},
      {"nothing to hide: a@b", "nothing to hide: a@b"},
      {"host=h password = 'p w' dbname=d", "host=h password =***"},
      {"password=pw dbname=d", "password=***"},
      {"dbname=d\tsslpassword=pw", "dbname=d\tsslpassword=***"},
      {"--nodes=u:p@ :w@tcp(h:1)/d", "--nodes=u:***@tcp(h:1)/d"},
      {"mysql://u:pw@unix(/s)/d", "mysql://u:***@unix(/s)/d"},
      {"u@tcp(h:1)/d", "u@tcp(h:1)/d"},
      {"redis://h:1", "redis://h:1"},
      {"redis://[::1]:1/2", "redis://[::1]:1/2"},
      {"redis://u@[::1]:1", "redis://u@[::1]:1"},
      {"redis://:pw@h", "redis://:***@h"},
      {"redis://u:pw@h:1/2", "redis://u:***@h:1/2"},
      {"redis://u:p:w@h", "redis://u:***@h"},
      {"redis://u:p@w@h", "redis://u:***@h"},
      {"redis://u:p/w@h", "redis://u:***@h"},
      {"redis://u:p,w@h,redis://v:x@i", "redis://u:***@h,redis://v:***@i"},
      {"redis://h,redis://v:x@i", "redis://h,redis://v:***@i"},
      {"--nodes=redis://a:b@h", "--nodes=redis://a:***@h"},
      {"unix://u:pw@/run/s?db=1", "unix://u:***@/run/s?db=1"},
      {"'redis://u:pw@h' and redis://u:pw@i.", "'redis://u:***@h' and redis://u:***@i."},
      {"redis+sentinel://u:pw@h:1,i:2/m,redis://v:x@k", "redis+sentinel://u:***@h:1,i:2/m,redis://v:***@k"},
      {"redis+sentinel://h/m?sentinel_password=pw,redis://k",
       "redis+sentinel://h/m?sentinel_password=***,redis://k"},
      {"redis+sentinel://u:x@h/m?sentinel_password=p&w", "redis+sentinel://u:***@h/m?sentinel_password=***"},
      {"redis+sentinel://h:1/m?sentinel_password=p@w", "redis+sentinel://h:***"},
      {"redis+sentinel://h/m?sentinel_password=", "redis+sentinel://h/m?sentinel_password="},
      {"redis://:a,b@h redis://:a,b@i", "redis://:***@h redis://:***@i"},
      {"redis://:a;b@h;redis://:a;b@i;", "redis://:***@h;redis://:***@i;"},
      {"redis://:a'b\"c@h", "redis://:***@h"},
      {"'redis://u:pw@h','redis://v:x@i'", "'redis://u:***@h','redis://v:***@i'"},
      {"redis://a redis://u:pw@h", "redis://a redis://u:***@h"},
      {"postgresql://u:pw@h:1/d?lock=session", "postgresql://u:***@h:1/d?lock=session"},
      {"postgres://h/d?user=u&password=pw", "postgres://h/d?user=u&password=***"},
      {"postgresql://u:pw@h/d?sslpassword=pw&sslmode=require", "postgresql://u:***@h/d?sslpassword=***"},
      {"postgresql://h/d?passfile=/etc/pg", "postgresql://h/d?passfile=/etc/pg"},
      {"mariadb://u:password=1@h/d,mysql://h/d?passwd=pw", "mariadb://u:***@h/d,mysql://h/d?passwd=***"},
      {"Host=db;Password=p;w;Database=d", "Host=db;Password=***"},
      {"Host=db;Database=d", "Host=db;Database=d"},
      {"jdbc:postgresql://h/d?sslPassword=pw", "jdbc:postgresql://h/d?sslPassword=***"},
      {"mysql://h/d?a=https://x&password=pw", "mysql://h/d?a=https://x&password=***"},
      {"sqlite:/var/lib/a.db", "sqlite:/var/lib/a.db"},
      {"redis://:pw@h sqlite:/var/lib/a.db", "redis://:***@h sqlite:/var/lib/a.db"},
      {"://:@", "://:@"},
      {"redis://", "redis://"},
      {"h:6379,user=u,password=a;b c@d=,ssl=true", "h:6379,user=u,password=***"},
      {"h:6379;auth=a", "h:6379;auth=***"},
      {"h:6379;db=1; Pass=a;ssl=true", "h:6379;db=1; Pass=***"},
      {"h:6379;db=1", "h:6379;db=1"},
      {"h, PassWord = a", "h, PassWord =***"},
      {"h:6379 password=a,ssl=true", "h:6379 password=***"},
      {"password=a,h", "password=***"},
      {"h,serviceName=m,sentinelPassword=a", "h,serviceName=m,sentinelPassword=***"},
      {"redis://:a@h,'i,password=b@c'", "redis://:***"},
      {"h:6379,ssl=true,abortConnect=false", "h:6379,ssl=true,abortConnect=false"},
      {"unix:///s?user=u&pass=a", "unix:///s?user=u&pass=***"},
      {"valkeys://h?auth=a,redis://i?pass=b", "valkeys://h?auth=***,redis://i?pass=***"},
      {"redis://h&password=a", "redis://h&password=***"},
      {"redis://h?password=a,b,redis://i", "redis://h?password=***,redis://i"},
      {"a password (add ?sentinel_password=... to the URL)",
       "a password (add ?sentinel_password=... to the URL)"},
  };
  for (const auto& [text, masked] : cases) EXPECT_EQ(mask_passwords(text), masked);
}

TEST(ScrubArguments, OursAndNotTheCommands) {
  std::string arguments[] = {
      "redlock://u:keep@name", "--nodes", "redis://u:pw@h,redis://:secret@i", "run", "n", "--",
      "redis://u:pw@h"};
  std::vector<char*> argv;
  for (std::string& argument : arguments) argv.push_back(argument.data());
  scrub_arguments(static_cast<int>(argv.size()), argv.data());
  EXPECT_EQ(arguments[0], "redlock://u:keep@name");
  EXPECT_EQ(arguments[2], "redis://u:**@h,redis://:******@i");
  EXPECT_EQ(arguments[6], "redis://u:pw@h");
}

TEST(CommandEnvironment, HasTheLockAndNoPassword) {
  const auto with = [](std::vector<const char*> given) {
    given.push_back(nullptr);
    return command_environment(given.data(), {{"n", "t"}});
  };
  using Strings = std::vector<std::string>;
  EXPECT_EQ(with({}), (Strings{"REDLOCK_NAME=n", "REDLOCK_TOKEN=t"}));
  const char* const none[] = {"REDLOCK_FENCE=old", nullptr};
  EXPECT_EQ(command_environment(none, {{"n", "t"}}), (Strings{"REDLOCK_NAME=n", "REDLOCK_TOKEN=t"}));
  EXPECT_EQ(command_environment(none, {{"n", "t"}}, 9007199254740991),
            (Strings{"REDLOCK_NAME=n", "REDLOCK_TOKEN=t", "REDLOCK_FENCE=9007199254740991"}));
  EXPECT_EQ(with({"A=1", "REDLOCK_PASSWORD=x", "REDLOCK_TOKEN=old", "REDLOCK_NAME=old", "ODD"}),
            (Strings{"A=1", "ODD", "REDLOCK_NAME=n", "REDLOCK_TOKEN=t"}));
  EXPECT_EQ(with({"REDLOCK_NODES=redis://u@h"}).front(), "REDLOCK_NODES=redis://u@h");
  EXPECT_EQ(with({"REDLOCK_NODES=redis://h,redis://u:pw@h"}).size(), 2U);
  EXPECT_EQ(with({"REDLOCK_NODES=redis+sentinel://h/m?sentinel_password=pw"}).size(), 2U);
  EXPECT_EQ(with({"REDLOCK_NODES=postgresql://u:pw@h/d"}).size(), 2U);
  EXPECT_EQ(with({"REDLOCK_NODES=mariadb://u@h/d?password=pw"}).size(), 2U);
  EXPECT_EQ(with({"REDLOCK_NODES=h:6379;auth=pw"}).size(), 2U);
  EXPECT_EQ(with({"REDLOCK_NODES=h:6379;db=1;pass=pw"}).size(), 2U);
  EXPECT_EQ(with({"REDLOCK_NODES=sqlite:/var/lib/a.db"}).size(), 3U);
}

}  // namespace
}  // namespace redlock::cli
