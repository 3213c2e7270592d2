// Digests of texts, as hexadecimal digits.
#pragma once

#include <openssl/evp.h>

#include <string>
#include <vector>

namespace redlock::agent {

// `method`: for instance EVP_sha1().
std::string digest(const std::string& text, const EVP_MD* method);

// Returns a lock's value in the form that it has in the holder's note: a short value unchanged, a long one as
// its digest.
std::string noted_value(const std::string& value);

// Reverses noted_value(): returns the element of `args` whose digest is `noted`. If there is none, returns
// `noted`.
std::string value_among(const std::vector<std::string>& args, const std::string& noted);

}  // namespace redlock::agent
