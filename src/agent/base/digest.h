// Digests of texts, as hexadecimal digits.
#pragma once

#include <openssl/evp.h>

#include <string>
#include <vector>

namespace redlock::agent {

// `method`: for instance EVP_sha1().
std::string digest(const std::string& text, const EVP_MD* method);

// What the holder's note has of a lock's value, where agents of version 0.2 read it: a short value, or its digest.
std::string noted_value(const std::string& value);

// The reverse: returns the one of these words whose digest is `noted`, or else `noted`.
std::string value_among(const std::vector<std::string>& words, const std::string& noted);

}  // namespace redlock::agent
