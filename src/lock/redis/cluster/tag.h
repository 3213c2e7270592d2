// The hash tag of a node. If the node is a slot of a Redis Cluster, each of its keys and channels begins with
// {tag}. Other nodes have the empty tag. Every function that encodes a key takes the node's tag.
#pragma once

#include <string>
#include <string_view>

namespace redlock::redis {

class Tag {
 public:
  Tag() = default;
  explicit Tag(std::string_view name) : prefix_(name.empty() ? "" : '{' + std::string(name) + '}') {}

  [[nodiscard]] bool empty() const { return prefix_.empty(); }
  [[nodiscard]] std::string_view prefix() const { return prefix_; }
  // Returns the name under which the node knows a key or a channel.
  [[nodiscard]] std::string key(std::string_view name) const { return std::string(prefix_).append(name); }

  // A slot uses sharded messages, which stay on its owner.
  [[nodiscard]] std::string_view publish_command() const { return empty() ? "PUBLISH" : "SPUBLISH"; }
  [[nodiscard]] std::string_view subscribe_command() const { return empty() ? "SUBSCRIBE" : "SSUBSCRIBE"; }

 private:
  std::string prefix_;
};

// Removes {tag} from the name of a key or channel.
inline std::string_view without_tag(std::string_view name) {
  return name.starts_with('{') ? name.substr(name.find('}') + 1) : name;
}

}  // namespace redlock::redis
