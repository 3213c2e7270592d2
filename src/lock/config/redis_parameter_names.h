// The names of the parameters of StackExchange.Redis, redis-py, ioredis, go-redis, Lettuce, Jedis, Predis,
// phpredis, redis-rb and redis-rs, by their meaning.
#pragma once

#include <cstdint>
#include <string_view>

namespace redlock::options {

enum class Meaning : std::uint8_t {
  database,
  user,
  password,
  sentinel_user,
  sentinel_password,
  tls,
  verify,
  skip_verify,
  ca_file,
  certificate_file,
  key_file,
  server_name,
  tls_versions,
  connect_timeout,
  protocol,
  provider,
  development,
  guard,
  replica_proof,
  no_effect,
  refused_if_on,
  refused
};

struct KnownParameter {
  Meaning meaning;
  std::string_view names;      // as plain_name() returns them, with spaces between them
  std::string_view advice{};   // if it is refused: the text that follows its name
  std::string_view setting{};  // the field whose name ends the advice
};

inline constexpr KnownParameter kKnownParameters[] = {
    {Meaning::database, "db database defaultdatabase"},
    {Meaning::user, "user username"},
    {Meaning::password, "password pass auth"},
    {Meaning::sentinel_user, "sentineluser sentinelusername"},
    {Meaning::sentinel_password, "sentinelpassword"},
    {Meaning::tls, "ssl tls"},
    {Meaning::verify,
     "sslcertreqs sslcheckhostname verifypeer ssl[verifypeer] ssl[verifypeername] rejectunauthorized"},
    {Meaning::skip_verify, "skipverify insecure insecureskipverify"},
    {Meaning::ca_file, "sslcacerts ssl[cafile]"},
    {Meaning::certificate_file, "sslcertfile ssl[localcert]"},
    {Meaning::key_file, "sslkeyfile ssl[localpk]"},
    {Meaning::server_name, "sslhost servername ssl[peername]"},
    {Meaning::tls_versions, "sslprotocols"},
    {Meaning::connect_timeout, "connecttimeout socketconnecttimeout dialtimeout"},
    {Meaning::protocol, "protocol"},
    {Meaning::provider, "defaults"},
    {Meaning::development, "dev"},
    {Meaning::guard, "guard"},
    {Meaning::replica_proof, "replicaproof"},

    // The ttl of a lock decides how long the client waits for a reply, and the call decides how long it
    // tries.
    {Meaning::no_effect,
     "timeout synctimeout asynctimeout responsetimeout sockettimeout commandtimeout readtimeout writetimeout "
     "readwritetimeout abortconnect connectretry retryontimeout retryonerror retryinterval maxretries "
     "maxretriesperrequest minretrybackoff maxretrybackoff dialerretries dialerretrytimeout "
     "reconnectattempts "
     "maxredirects failingtimeoutseconds"},
    // The client has no pool. It keeps one connection to each node, checks it, and tries all addresses of a
    // name.
    {Meaning::no_effect,
     "maxconnections poolsize poolfifo pooltimeout minidleconns maxidleconns maxactiveconns "
     "maxconcurrentdials "
     "connmaxidletime connmaxlifetime connmaxlifetimejitter idletimeout idlecheckfrequency maxconnage "
     "persistent "
     "keepalive tcpkeepalive socketkeepalive healthcheckinterval configcheckseconds nodelay tcpnodelay "
     "lazyconnect asyncconnect enablereadycheck enableofflinequeue enableautopipelining resolvedns family "
     "writebuffer socketreadsize highprioritythreads preserveasyncorder highintegrity"},
    // These are about the other library's own commands, channels and values.
    {Meaning::no_effect,
     "name clientname connectionname libname libversion libraryname libraryversion setlib alias allowadmin "
     "version tiebreaker configchannel channelprefix decoderesponses encoding encodingerrors"},
    // The client follows failovers by its own rules, and ignores a server's maintenance notifications.
    {Meaning::no_effect,
     "topologyrefreshseconds sharedsubscriptionconnection maintnotifications maintmovingendpointtype "
     "maintrelaxedtimeout maintrelaxedwindowmax maintposteventrelaxed"},

    {Meaning::refused_if_on, "checkcertificaterevocation sslvalidateocsp sslvalidateocspstapled",
     "requests certificate revocation checks, which are not supported; remove the parameter if you do not "
     "need these checks"},
    {Meaning::refused_if_on, "proxy tunnel", "is not supported; connect directly to the Redis server"},
    {Meaning::refused_if_on, "readonly routebylatency routerandomly replicaonly",
     "routes requests to replicas, which cannot grant locks; remove it"},
    {Meaning::refused, "prefix keyprefix",
     "cannot be set per node; remove it, and prepend its value to the 'prefix' setting on all clients"},
    {Meaning::refused, "servicename mastername sentinelmasterid sentinels",
     "is for Sentinel; use redis+sentinel://host1,host2/mymaster"},
    {Meaning::refused, "addr cluster",
     "is not supported; for multiple hosts, use redis+cluster://host1,host2/TAG or "
     "redis+sentinel://host1,host2/mymaster"},
    {Meaning::refused, "host port path",
     "is not supported; specify the address before the parameters, as in redis://host:6379 or "
     "unix:///run/redis.sock"},
    {Meaning::refused, "sslcapath sslcadata ssl[capath] ssl[allowselfsigned]",
     "is not supported; specify a CA certificate file with ", "tls.ca_file"},
    {Meaning::refused, "sslpassword ssl[passphrase]", "is not supported; specify an unencrypted key with ",
     "tls.key_file"},
    {Meaning::refused, "sslciphers ssl[ciphers] sslminversion",
     "is not supported; the client always uses TLS 1.2 or later. To restrict ciphers or versions, configure "
     "the server"},
};

}  // namespace redlock::options
