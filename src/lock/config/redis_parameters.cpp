#include "lock/config/redis_parameters.h"

#include <algorithm>
#include <cctype>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>

#include "lock/config/node_mode.h"
#include "lock/config/node_parameters.h"
#include "lock/config/redis_parameter_names.h"
#include "lock/config/redis_string.h"
#include "redlock/duration.h"

namespace redlock::options {
namespace {

constexpr std::uint32_t kMaxDatabase = 0x7fffffff;  // the largest int, which Redis uses for the number
constexpr std::size_t kMaxShownName = 40;
constexpr std::string_view kInsecure = "#insecure";  // of redis-rs

const KnownParameter* find_parameter(std::string_view name) {
  const std::string plain = plain_name(name);
  for (const KnownParameter& known : kKnownParameters)
    if (has_term(known.names, plain)) return &known;
  return nullptr;
}

// An unknown name may be a password that lacks its key, or has no '=' after its key. Base64 ends with '='.
bool is_safe_to_show(const Parameter& parameter) {
  const auto fits = [](unsigned char c) {
    return std::isalpha(c) != 0 ||
           std::string_view("_-.[]$").find(static_cast<char>(c)) != std::string_view::npos;
  };
  const std::string name = lower(parameter.name);
  return name.size() <= kMaxShownName && std::all_of(name.begin(), name.end(), fits) &&
         name.find("pass") == std::string::npos && name.find("pwd") == std::string::npos &&
         (!parameter.value.empty() || name.starts_with('$')) && !parameter.value.starts_with('=');
}

ParseError parse_database_number(std::string_view digits, std::uint32_t& out) {
  const auto database = parse_number(digits, kMaxDatabase);
  if (!database) return "the database must be a number, such as 0";
  out = *database;
  return std::nullopt;
}

// Reads 5, 0.5 or 500ms. A bare number is in seconds, except for connectTimeout of .NET and Node.js.
std::optional<std::uint32_t> milliseconds_of(std::string_view name, std::string value) {
  if (lower(name) == "connecttimeout") return parse_number(value, kMaxConnectMilliseconds);
  if (value.find_first_not_of("0123456789.") == std::string::npos) value += 's';
  const auto time = parse_duration(value);
  if (!time || time->count() > kMaxConnectMilliseconds) return std::nullopt;
  return static_cast<std::uint32_t>(time->count());
}

class RedisReader {
 public:
  RedisReader(NodeUrl& url, Values values, bool has_database)
      : url_(url), values_(values), has_database_(has_database) {}

  // Returns the text that follows the parameter's name in the error.
  ParseError take(const KnownParameter& known, std::string_view name, const std::string& value) {
    const Meaning meaning = known.meaning;
    if (meaning == Meaning::no_effect) return std::nullopt;
    if (meaning == Meaning::refused)
      return std::string(known.advice) + (known.setting.empty() ? "" : setting_name(known.setting));
    if (meaning == Meaning::refused_if_on)
      return value.empty() || has_term("false 0 no off none", lower(value)) ? ParseError()
                                                                            : std::string(known.advice);
    if (meaning == Meaning::verify || meaning == Meaning::skip_verify)
      return take_check(meaning, name, value);
    if (!seen_.insert(meaning).second) return "is specified twice";
    switch (meaning) {
      case Meaning::database:
        return take_database(value);
      case Meaning::user:
      case Meaning::password:
        return take_login_part(meaning, value);
      case Meaning::sentinel_user:
      case Meaning::sentinel_password:
        return take_sentinel_login(meaning, value);
      case Meaning::tls:
        return take_tls(value);
      case Meaning::ca_file:
        return keep_for_tls(kCaFile, name, value);
      case Meaning::certificate_file:
        return keep_for_tls(kCertificateFile, name, value);
      case Meaning::key_file:
        return keep_for_tls(kKeyFile, name, value);
      case Meaning::server_name:
        return keep_for_tls(kServerName, name, value);
      case Meaning::tls_versions:
        return take_tls_versions(name, lower(value));
      case Meaning::connect_timeout:
        return take_connect_timeout(name, value);
      case Meaning::development:
      case Meaning::guard:
        return mode_.take_mode(name, value, url_);
      case Meaning::replica_proof:
        return take_replica_proof(value);
      case Meaning::provider:  // redis_string.cpp decides what it means for TLS
        if (values_ != Values::plain)
          return "is only valid in a StackExchange.Redis connection string; remove it from the URL, and use "
                 "rediss:// if you relied on it to enable TLS";
        return has_term("amr azure rediscloud enterprise", lower(value))
                   ? ParseError()
                   : "must be amr, azure, rediscloud or enterprise";
      default:
        // The client speaks both versions of the protocol, and locks work the same with each.
        return has_term("2 3 resp2 resp3", lower(value)) ? ParseError() : "must be 2 or 3";
    }
  }

  ParseError finish() {
    if (seen_.contains(Meaning::sentinel_user) && !url_.has_sentinel_password)
      return "sentinel_user requires sentinel_password";
    if (!url_.tls && !needs_tls_.empty())
      return "the parameter '" + needs_tls_ +
             "' requires TLS; use rediss:// or ssl=true, or remove the parameter";
    if (url_.tls && verify_) url_.parameters.emplace_back(kCheckCertificate, *verify_ ? "required" : "none");
    return std::nullopt;
  }

 private:
  // Clients disagree on whether the path or the parameter counts.
  ParseError take_database(std::string_view digits) {
    if (values_ == Values::plain && digits == "-1") return std::nullopt;  // .NET's value for "not set"
    const std::uint32_t before = url_.database;
    if (auto error = parse_database_number(digits, url_.database)) return "is invalid: " + *error;
    if (has_database_ && url_.database != before)
      return "conflicts with the database in the path; remove one of them";
    return std::nullopt;
  }

  ParseError take_login_part(Meaning meaning, const std::string& value) {
    if (value.empty()) return std::nullopt;
    const bool is_user = meaning == Meaning::user;
    if (is_user ? !url_.user.empty() : std::exchange(url_.has_password, true))
      return "duplicates the credentials before the @; specify them only once";
    (is_user ? url_.user : url_.password) = value;
    return std::nullopt;
  }

  ParseError take_sentinel_login(Meaning meaning, const std::string& value) {
    if (url_.transport != NodeUrl::Transport::sentinel)
      return "is for Sentinel; use redis+sentinel://host1,host2/mymaster";
    url_.has_sentinel_password = url_.has_sentinel_password || meaning == Meaning::sentinel_password;
    (meaning == Meaning::sentinel_user ? url_.sentinel_user : url_.sentinel_password) = value;
    return std::nullopt;
  }

  ParseError take_tls(const std::string& value) {
    const auto on = truth_of(lower(value));
    if (!on) return "must be true or false";
    if (url_.tls && !*on) return "disables TLS, but the URL scheme enables it; change one of them";
    if (*on && url_.transport == NodeUrl::Transport::unix_socket) return "is not supported for a Unix socket";
    url_.tls = *on;
    return std::nullopt;
  }

  // The client checks a certificate and its name together. If the parameters ask for one of them, it checks
  // both.
  ParseError take_check(Meaning meaning, std::string_view name, const std::string& value) {
    const std::string plain = plain_name(value);
    auto on = truth_of(plain);
    if (meaning == Meaning::verify && has_term("required certrequired optional certoptional full ca", plain))
      on = true;
    if (meaning == Meaning::verify && has_term("none certnone", plain)) on = false;
    if (!on)
      return meaning == Meaning::verify ? "must be required, none, true or false" : "must be true or false";
    const bool verify = *on == (meaning == Meaning::verify);
    verify_ = verify_.value_or(false) || verify;
    if (verify) needs_tls_ = name;
    return std::nullopt;
  }

  ParseError keep_for_tls(const char* ours, std::string_view name, const std::string& value) {
    if (value.empty()) return std::nullopt;
    needs_tls_ = name;
    url_.parameters.emplace_back(ours, value);
    return std::nullopt;
  }

  // The value is a set such as Tls12|Tls13, or its number in .NET's SslProtocols. None leaves the choice to
  // the system.
  ParseError take_tls_versions(std::string_view name, std::string versions) {
    constexpr std::uint32_t kTls12 = 3072;
    const auto flags = parse_number(versions, UINT16_MAX);
    if (versions == "none" || flags == 0U) return std::nullopt;
    needs_tls_ = name;
    std::replace(versions.begin(), versions.end(), '|', ' ');
    if (has_term(versions, "tls12") || (flags.value_or(0) & kTls12) == kTls12) return std::nullopt;
    return "must include Tls12, because TLS 1.2 cannot be disabled in this client; to require TLS 1.3, "
           "configure the server";
  }

  ParseError take_replica_proof(const std::string& value) {
    const auto on = truth_of(lower(value));
    if (!on) return "must be on or off";
    if (!*on) url_.parameters.emplace_back(kReplicaProof, "off");
    return std::nullopt;
  }

  ParseError take_connect_timeout(std::string_view name, const std::string& value) {
    const auto time = milliseconds_of(name, value);
    if (!time)
      return lower(name) == "connecttimeout"
                 ? "must be a whole number of milliseconds, up to one hour"
                 : "must be a duration such as 500ms or a number of seconds, up to one hour";
    url_.parameters.emplace_back(kConnectTimeout, std::to_string(*time));
    return std::nullopt;
  }

  NodeUrl& url_;
  const Values values_;
  const bool has_database_;
  std::set<Meaning> seen_;
  ModeReader mode_;
  std::optional<bool> verify_;
  std::string needs_tls_;  // the name of a parameter that makes no sense without TLS
};

// Whether a password seems to end with the host and port of the next node, as in a:1,password=x;b:2,ssl=true.
bool runs_into_next_node(std::string_view password) {
  if (password.find_first_of("\r\n") != std::string_view::npos) return true;
  const auto separator = password.find_last_of(",; \t");
  NodeUrl::Endpoint next;
  return separator != std::string_view::npos && !parse_endpoint(password.substr(separator + 1), next) &&
         next.port != 0;
}

// A connection string cannot escape anything, so its names may contain spaces and slashes: name=Order
// Service. Text that looks like the next node or parameter is still refused.
bool is_free_text(const Parameter& parameter) {
  const std::string_view value = parameter.value;
  const bool may_end_with_node =
      value.find_first_of(":.!", value.find_first_of(" |")) != std::string_view::npos;
  return has_term("name channelprefix configchannel tiebreaker", plain_name(parameter.name)) &&
         value.find_first_of("=;\"'\t\r\n") == std::string_view::npos && !may_end_with_node;
}

// After a wrong separator, a value has the next node or parameter in it. If the value is ignored, the client
// would silently use other nodes, another database, or no TLS. Returns the text that follows the parameter's
// name in the error.
ParseError swallows_more(const KnownParameter& known, const Parameter& parameter) {
  const auto has = [&](std::string_view any) {
    return parameter.value.find_first_of(any) != std::string_view::npos;
  };
  if (names_password(parameter.name)) {
    if (runs_into_next_node(parameter.value))
      return "appears to include the next node; " + std::string(kSeveralStrings);
  } else if (known.meaning != Meaning::sentinel_user && has(",;\"' \t\r\n")) {
    return "contains a space, quote or separator; " + std::string(kSeveralStrings);
  }
  if (contains_parameter(parameter.value) || (known.meaning == Meaning::no_effect && has("=/|")))
    return "appears to include another parameter; separate parameters with & in a URL, or with commas in a "
           "connection string";
  return std::nullopt;
}

ParseError unknown_parameter(const Parameter& parameter, std::size_t number, bool follows_password) {
  if (follows_password)
    return "unknown parameter after the password; if the password contains ',' or '&', use a URL and encode "
           "',' as %2C and '&' as %26";
  const std::string start = is_safe_to_show(parameter) ? "the parameter '" + std::string(parameter.name) + "'"
                                                       : "parameter " + std::to_string(number);
  if (parameter.name.starts_with('$'))
    return start + " is not supported because it renames or disables a command; remove the parameter";
  return start + " is not recognized; check its spelling or remove it";
}

}  // namespace

ParseError take_redis_parameters(const std::vector<Parameter>& parameters, Values values, bool has_database,
                                 NodeUrl& url) {
  RedisReader reader(url, values, has_database);
  for (std::size_t i = 0; i < parameters.size(); ++i) {
    const auto& [name, written] = parameters[i];
    const KnownParameter* const known = name.size() > kMaxShownName ? nullptr : find_parameter(name);
    if (known == nullptr)
      return unknown_parameter(parameters[i], i + 1, i > 0 && names_password(parameters[i - 1].name));
    const std::string start = "the parameter '" + std::string(name) + "'";
    // Otherwise the next node of a list could vanish in a value that is ignored.
    if (written.find("://") != std::string_view::npos && known->advice.empty())
      return "found another URL inside " + start + "; separate nodes with commas";
    // The credentials of Sentinels may be any text, even one that looks like further parameters.
    const bool is_any_text = values == Values::plain ? is_free_text(parameters[i])
                                                     : known->meaning == Meaning::sentinel_user ||
                                                           known->meaning == Meaning::sentinel_password;
    if (auto error = is_any_text ? ParseError() : swallows_more(*known, parameters[i]))
      return start + ' ' + *error;
    std::string value(written);
    if (values == Values::percent_encoded)
      if (auto error = decode(written, start, value)) return error;
    if (auto error = reader.take(*known, name, value)) return start + ' ' + *error;
  }
  return reader.finish();
}

ParseError parse_redis_query(std::string_view rest, NodeUrl& url) {
  const bool is_insecure = rest.ends_with(kInsecure) && url.transport != NodeUrl::Transport::sentinel;
  if (is_insecure) rest.remove_suffix(kInsecure.size());
  const auto query = std::min(rest.find('?'), rest.size());
  if (query > 0 && !rest.starts_with('/'))
    return "only a database number and parameters may follow the address, as in "
           "redis://host:6379/0?protocol=3";
  if (query > 1)
    if (auto error = parse_database_number(rest.substr(1, query - 1), url.database)) return error;
  std::vector<Parameter> parameters;
  if (query < rest.size())
    for (const auto part : split_at(rest.substr(query + 1), '&')) {
      const auto equals = part.find('=');
      if (equals == 0 || equals == std::string_view::npos)
        return "expected parameters such as db=1 after the '?', separated by &; inside a value, encode & as "
               "%26";
      parameters.push_back({part.substr(0, equals), part.substr(equals + 1)});
    }
  if (is_insecure) parameters.push_back({kInsecure.substr(1), "true"});
  return take_redis_parameters(parameters, Values::percent_encoded, query > 1, url);
}

bool names_password(std::string_view name) {
  const KnownParameter* const known = find_parameter(name);
  return known != nullptr &&
         (known->meaning == Meaning::password || known->meaning == Meaning::sentinel_password ||
          known->names.starts_with("sslpassword"));
}

bool is_redis_parameter(std::string_view name) {
  return find_parameter(name) != nullptr;
}

bool contains_parameter(std::string_view text) {
  for (auto equals = text.find('='); equals != std::string_view::npos; equals = text.find('=', equals + 1)) {
    const auto before = text.substr(0, equals);
    const auto last = before.substr(equals - std::min(equals, kMaxShownName + 1));
    const auto separator = last.find_last_of("?&,;");
    if (separator != std::string_view::npos && is_redis_parameter(last.substr(separator + 1))) return true;
  }
  return false;
}

std::string without_login(std::string_view node) {
  const std::string text = is_redis_string(node) ? url_of_redis_string(node).value() : std::string(node);
  const auto query = std::min(text.find('?'), text.size());
  std::string url = text.substr(0, query);
  const auto begin = url.find("://") + 3;
  if (const auto at = url.find('@', begin); at != std::string::npos) url.erase(begin, at + 1 - begin);
  if (query == text.size()) return url;
  char before = '?';
  for (const auto part : split_at(std::string_view(text).substr(query + 1), '&')) {
    const Meaning meaning = find_parameter(part.substr(0, part.find('=')))->meaning;
    if (meaning != Meaning::user && meaning != Meaning::password && meaning != Meaning::certificate_file &&
        meaning != Meaning::key_file)
      (url += std::exchange(before, '&')) += part;
  }
  return text.ends_with(kInsecure) && !url.ends_with(kInsecure) ? url.append(kInsecure) : url;
}

}  // namespace redlock::options
