// Computes each script's hash from the same text that EVAL sends, so that the two always match.
#include "lock/redis/scripts.h"

#include <openssl/evp.h>
#include <openssl/sha.h>

#include <array>

#include "lock/core/base/assert.h"
#include "lock/redis/guard_wire.h"
#include "lock/redis/script_texts.h"

namespace redlock::redis {
namespace {

std::string sha1_hex(std::string_view text) {
  std::array<unsigned char, SHA_DIGEST_LENGTH> digest{};
#ifdef OPENSSL_NO_DEPRECATED_3_0
  REDLOCK_ASSERT(EVP_Digest(text.data(), text.size(), digest.data(), nullptr, EVP_sha1(), nullptr) == 1);
#else
  // Unlike EVP_Digest(), these functions do not load OpenSSL's settings and providers, which takes milliseconds.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
  SHA_CTX state;
  REDLOCK_ASSERT(SHA1_Init(&state) == 1 && SHA1_Update(&state, text.data(), text.size()) == 1 &&
                 SHA1_Final(digest.data(), &state) == 1);
#pragma GCC diagnostic pop
#endif
  std::string hex;
  for (const unsigned char byte : digest) {
    hex += "0123456789abcdef"[byte >> 4U];
    hex += "0123456789abcdef"[byte & 15U];
  }
  return hex;
}

// The scripts are never destroyed. If a LockManager is a static object, it releases its locks after main()
// has ended, and needs the scripts for that.
template <const std::string_view& text>
const Script& script_of_text() {
  static const Script& script = *new Script(text);
  return script;
}

}  // namespace

Script::Script(std::string_view text) : text_(text), sha1_(sha1_hex(text)) {}

const Script& extend_script() {
  return script_of_text<lua::kExtend>();
}
const Script& remove_script() {
  return script_of_text<lua::kRemove>();
}
const Script& keep_script() {
  return script_of_text<lua::kKeep>();
}
const Script& take_over_script() {
  return script_of_text<lua::kTakeOver>();
}
const Script& trim_script() {
  return script_of_text<lua::kTrim>();
}
const Script& voters_script() {
  return script_of_text<lua::kVoters>();
}
const Script& repair_script() {
  return script_of_text<lua::kRepair>();
}
const Script& count_script() {
  return script_of_text<lua::kCount>();
}
const Script& raise_script() {
  return script_of_text<lua::kRaise>();
}
const Script& extend_fenced_script() {
  return script_of_text<lua::kExtendFenced>();
}
const Script& join_script() {
  return script_of_text<lua::kJoin>();
}
const Script& extend_share_script() {
  return script_of_text<lua::kExtendShare>();
}
const Script& release_script() {
  return script_of_text<lua::kRelease>();
}
const Script& release_batch_script() {
  return script_of_text<lua::kReleaseBatch>();
}
const Script& enter_script() {
  return script_of_text<lua::kEnter>();
}
const Script& look_script() {
  return script_of_text<lua::kLook>();
}
const Script& value_read_script() {
  return script_of_text<lua::kValueRead>();
}
const Script& value_write_script() {
  return script_of_text<lua::kValueWrite>();
}
const Script& value_release_script() {
  return script_of_text<lua::kValueRelease>();
}
const Script& value_index_script() {
  return script_of_text<lua::kValueIndex>();
}
const Script& value_overdue_script() {
  return script_of_text<lua::kValueOverdue>();
}

}  // namespace redlock::redis
