// The parameters of a Redis node that NodeUrl has no field for, and keeps in NodeUrl::parameters. TLS files
// and the connect timeout belong to the whole client, so a node can only ask for them.
#pragma once

#include <chrono>
#include <cstdint>

#include "lock/config/text/setting_name.h"
#include "lock/config/text/url_parts.h"
#include "redlock/node_url.h"
#include "redlock/options.h"

namespace redlock::options {

// The names in NodeUrl::parameters. Each is also a parameter with that meaning.
inline constexpr const char* kConnectTimeout = "connectTimeout";
inline constexpr const char* kCheckCertificate = "ssl_cert_reqs";
inline constexpr const char* kServerName = "sslHost";
inline constexpr const char* kCaFile = "ssl_ca_certs";
inline constexpr const char* kCertificateFile = "ssl_certfile";
inline constexpr const char* kKeyFile = "ssl_keyfile";
inline constexpr const char* kReplicaProof = "replica_proof";

inline constexpr std::uint32_t kMaxConnectMilliseconds = 3'600'000;

// Returns what is wrong if the URL of a Redis node asks for other TLS settings than `tls`.
ParseError tls_mismatch(const NodeUrl& url, const TlsOptions& tls,
                        const SettingNames& setting = setting_name);

// Returns the time for connecting that the URL of a Redis node asks for, or 0.
std::chrono::milliseconds connect_timeout_of(const NodeUrl& url);

// False if the URL of a Redis node has replica_proof=off.
bool wants_replica_proof(const NodeUrl& url);

}  // namespace redlock::options
