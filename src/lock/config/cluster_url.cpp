#include "lock/config/cluster_url.h"

#include <algorithm>

#include "lock/config/redis_parameters.h"
#include "lock/core/guard/guard_facts.h"
#include "redlock/duration.h"

namespace redlock::options {
namespace {

constexpr std::size_t kMaxMembers = 100;

Fault parse_members(std::string_view hosts, NodeUrl& url) {
  for (bool more = true; more;) {
    const auto comma = hosts.find(',');
    more = comma != std::string_view::npos;
    NodeUrl::Endpoint member{{}, url.port};
    if (auto fault = parse_endpoint(hosts.substr(0, comma), member))
      return "member " + std::to_string(url.members.size() + 1) + " of the cluster: " + *fault;
    if (url.members.size() == kMaxMembers)
      return "more than 100 hosts are listed; list only a few cluster members, and the client will discover "
             "the rest";
    url.members.push_back(std::move(member));
    if (more) hosts.remove_prefix(comma + 1);
  }
  return std::nullopt;
}

}  // namespace

Fault parse_cluster_url(std::string_view text, NodeUrl& url) {
  url.transport = NodeUrl::Transport::cluster;
  auto rest = after_authority(text);
  auto authority = text.substr(0, text.size() - rest.size());
  if (rest.find('@') != std::string_view::npos)
    return "unexpected @ after the hosts; if the credentials contain special characters, encode @ as %40, / "
           "as %2F, ? as %3F and # as %23";
  if (auto fault = take_login(authority, url)) return fault;
  if (auto fault = parse_members(authority, url)) return fault;
  if (rest.starts_with('/')) {
    const auto behind = after_authority(rest.substr(1));
    url.tag = rest.substr(1, rest.size() - 1 - behind.size());
    rest = behind;
  }
  if (url.tag.empty())
    return "missing hash tag after the cluster hosts; add one, as in redis+cluster://host:6379/locks";
  if (!core::Deployment::fits(url.tag))
    return "the hash tag must be 1 to 32 letters, digits, dots, dashes or underscores, without braces";
  if (auto fault = parse_redis_query(rest, url)) return fault;
  if (url.database != 0)
    return "database numbers are not supported in a cluster; end the path with the hash tag";
  return std::nullopt;
}

}  // namespace redlock::options
