// Reads the output of a password command, and the expiry of a token. An error is one of a few fixed texts, so
// it cannot contain a secret. Credentials stay the same when they are printed as JSON and read again.
#include "cli/password/password_output.h"

#include <nlohmann/json.hpp>
#include <set>

#include "lock/config/token_expiry.h"
#include "tests/model/fuzz/check.h"
#include "tests/model/fuzz/targets.h"

namespace redlock::fuzz {

void password_output(const std::uint8_t* data, std::size_t size) {
  const auto began = *options::unix_time(1900000000);
  const auto is_sane = [](const std::optional<options::WallTime>& time) {
    return !time || options::unix_time(std::chrono::system_clock::to_time_t(*time)) == time;
  };
  FUZZ_CHECK(is_sane(options::token_expiry(text_of(data, size))));
  const auto read = cli::read_password_output(text_of(data, size), began);
  if (!read) {
    static std::set<std::string> errors;
    errors.insert(read.error());
    FUZZ_CHECK(is_clean_line(read.error()) && errors.size() <= 8);
    return;
  }
  FUZZ_CHECK(!read->password.empty() && read->password.find('\0') == std::string::npos &&
             is_sane(read->expires));
  nlohmann::ordered_json object{{"user", read->user}, {"password", read->password}};
  if (read->expires) object["expires"] = std::chrono::system_clock::to_time_t(*read->expires);
  const std::string printed = object.dump(1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
  const auto again = cli::read_password_output(printed, began);
  FUZZ_CHECK(again && again->user == read->user && again->expires == read->expires);
  FUZZ_CHECK(again->password == read->password || printed.find("\ufffd") != std::string::npos);
}

}  // namespace redlock::fuzz
