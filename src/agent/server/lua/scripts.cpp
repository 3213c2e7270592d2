#include "agent/server/lua/scripts.h"

#include <openssl/evp.h>

#include <algorithm>
#include <utility>

#include "agent/server/base/digest.h"

namespace redlock::agent {

expected<Scripts::Known, std::string> Scripts::add(const std::string& text) {
  std::string sha = digest(text, EVP_sha1());
  if (auto known = find(sha)) return Known{std::move(sha), std::move(known), 0};
  auto compiled = Script::compile(text);
  if (!compiled) return unexpected<std::string>(std::move(compiled.error()));
  used_.push_front({std::move(sha), std::move(*compiled)});
  by_sha_[used_.front().sha] = used_.begin();
  bytes_ += used_.front().bytes = used_.front().script->size();
  while (used_.size() > kMax || (bytes_ > kMaxBytes && used_.size() > 1)) {
    bytes_ -= used_.back().bytes;
    by_sha_.erase(used_.back().sha);
    used_.pop_back();
  }
  return used_.front();
}

std::shared_ptr<Script> Scripts::find(const std::string& sha) {
  std::string small = sha;
  std::transform(small.begin(), small.end(), small.begin(),
                 [](char c) { return c >= 'A' && c <= 'F' ? static_cast<char>(c - 'A' + 'a') : c; });
  const auto found = by_sha_.find(small);
  if (found == by_sha_.end()) return nullptr;
  used_.splice(used_.begin(), used_, found->second);
  return found->second->script;
}

void Scripts::clear() {
  used_.clear();
  by_sha_.clear();
  bytes_ = 0;
}

}  // namespace redlock::agent
