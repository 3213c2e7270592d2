// The dialogue with one Sentinel: log in if the node's URL has a password for Sentinels, and ask for the
// master's address or its replicas. This class does no I/O: it returns the bytes to send, takes the replies,
// and has the answer or the reason why there is none.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "lock/redis/codec.h"
#include "redlock/error.h"
#include "redlock/node_url.h"

namespace redlock::net {

struct SentinelReplica {
  NodeUrl::Endpoint address;
  bool is_up = false;
};

class SentinelDialogue {
 public:
  enum class Step : std::uint8_t { more, again, found, failed };
  enum class Topic : std::uint8_t { master, replicas };

  // A Sentinel gets its own password only, never the master's.
  explicit SentinelDialogue(const NodeUrl& url, Topic topic = Topic::master) : url_(url), topic_(topic) {}

  // Starts a new dialogue and returns the bytes to send.
  std::string begin();
  Step on_value(const redis::Value& value);
  // Returns the bytes to send after on_value() returned `again`.
  std::string again();
  [[nodiscard]] bool heard_nothing() const { return at_ == 0; }

  // After on_value() returned `found`, the one that matches the topic is valid.
  [[nodiscard]] const NodeUrl::Endpoint& master() const { return master_; }
  [[nodiscard]] const std::vector<SentinelReplica>& replicas() const { return replicas_; }
  // Why there is no address. Valid after on_value() returned `failed`. The text of why() continues a sentence
  // that begins with the Sentinel's address.
  [[nodiscard]] Cause cause() const { return cause_; }
  [[nodiscard]] const std::string& why() const { return why_; }

 private:
  std::string question(std::string_view user);
  Step fail(Cause cause, std::string why);
  Step on_error(std::string_view text, bool in_login);
  Step on_address(const redis::Value& value);
  Step on_replicas(const redis::Value& value);

  NodeUrl url_;
  Topic topic_;
  int at_ = 0;
  bool sent_user_ = false;
  bool lacks_users_ = false;  // a Sentinel of Redis 6.0, whose AUTH takes only a password
  NodeUrl::Endpoint master_;
  std::vector<SentinelReplica> replicas_;
  Cause cause_ = Cause::none;
  std::string why_;
};

}  // namespace redlock::net
