// Messages for failures of TLS: what is wrong, and how to correct it. They may quote the server's
// certificate, but without characters that could harm a log or a terminal.
#pragma once

#include <openssl/types.h>

#include <string>

namespace redlock::net {

// The message if the server's certificate was rejected. `error` is one of X509_V_ERR_*. `certificate` is the
// offending certificate, or null. `name` is the name that it should have.
std::string rejection_message(int error, X509* certificate, const std::string& name);

// The message if the handshake or a later record failed with OpenSSL's error `code`.
std::string failure_message(unsigned long code, bool wants_certificate);

std::string no_certificate_message();

}  // namespace redlock::net
