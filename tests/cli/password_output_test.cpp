// What a password command may print, and the expiry that the library finds in tokens.
#include "cli/password/password_output.h"

#include <gtest/gtest.h>

#include <string>

#include "lock/config/token_expiry.h"
#include "tests/support/substrings.h"

namespace redlock::cli {
namespace {

using namespace std::string_literals;

std::string seconds_of(const std::optional<options::WallTime>& time) {
  return time ? std::to_string(std::chrono::system_clock::to_time_t(*time)) : "-";
}

std::string read_as(const std::string& output) {
  const auto read = read_password_output(output, *options::unix_time(1000));
  return read ? read->user + "|" + read->password + "|" + seconds_of(read->expires) : read.error();
}

TEST(PasswordOutput, IsTheFirstLineAsToolsPrintIt) {
  for (const auto& output : {"pw"s, "pw\n"s, "pw\r\n"s, "\xef\xbb\xbfpw\r\n"s, "pw\nlogin: ann\n"s})
    EXPECT_EQ(read_as(output), "|pw|-");
  EXPECT_EQ(read_as(" {p w} \n"), "| {p w} |-");
  EXPECT_EQ(read_as(std::string(16000, 'x') + "\n"), "|" + std::string(16000, 'x') + "|-");
}

TEST(PasswordOutput, MayBeJson) {
  const std::pair<std::string, std::string> cases[] = {
      {R"({"user":"ann","password":"p\"w","expires":1900000000})", "ann|p\"w|1900000000"},
      {"\xef\xbb\xbf\r\n{\r\n  \"password\": \"pw\",\r\n  \"user\": null\r\n}\r\n", "|pw|-"},
      {R"({"password":"pw","expires":"2030-03-17T18:46:40.25+01:00"})", "|pw|1900000000"},
      {R"({"accessToken":"pw","expiresOn":"2030-03-17 18:46:40.000000","expires_on":1900000000})",
       "|pw|1900000000"},
      {R"({"access_token":"pw","expires_in":"3599","token_type":"Bearer"})", "|pw|4599"},
      {R"({"lease_duration":60,"data":{"username":"ann","password":"pw"}})", "ann|pw|1060"},
      {R"({"lease_duration":0,"data":{"data":{"password":"pw"}}})", "|pw|-"}};
  for (const auto& [output, wanted] : cases) EXPECT_EQ(read_as(output), wanted);
}

TEST(PasswordOutput, IsRefusedWithoutBeingQuoted) {
  for (const auto& output :
       {""s, "\nhunter2\n"s, "h\0u\0nter2"s, "\xff\xfep\0w\0\r\0\n\0"s, R"({"password":"hunter2")"s,
        R"({"hunter2":1})"s, R"({"password":2})"s, R"({"password":"hunter2","user":[]})"s,
        R"({"password":"hunter2","expires":"hunter2"})"s,
        R"({"password":"hunter2","expires":1900000000000})"s, R"({"password":"hunter2","expires_in":-1})"s,
        R"({"password":"hunter2","expires":"2030-03-17T18:46:40"})"s,
        R"({"data":)" + std::string(60000, '[')}) {
    EXPECT_THAT(read_as(output), Not(HasSubstr("|"))) << output;
    EXPECT_THAT(read_as(output), Not(HasSubstr("nter2")));
  }
}

TEST(TokenExpiry, IsFoundInWebTokensAndSignedUrls) {
  const std::pair<const char*, const char*> cases[] = {
      // "exp" also occurs as a value, in an inner object, and inside a string.
      {"e30.eyJzdWIiOiJleHAiLCJhIjp7ImV4cCI6MX0sImIiOiJcImV4cFwiOjJ9Pz8-PiIsICJleHAiIDogMTkwMDAwMDAwMH0.c2ln",
       "1900000000"},
      {"db:5432/?Action=connect&X-Amz-Date=20300317T173140Z&X-Amz-Expires=900&X-Amz-Signature=0a",
       "1900000000"},
      {"db/?X-Amz-Date=20300230T173140Z&X-Amz-Expires=900", "-"},
      {"e30.e30.c2ln", "-"},
      {"a.plain.password", "-"}};
  for (const auto& [token, wanted] : cases)
    EXPECT_EQ(seconds_of(options::token_expiry(token)), wanted) << token;
}

}  // namespace
}  // namespace redlock::cli
