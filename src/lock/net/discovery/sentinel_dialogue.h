// The dialogue with one Sentinel: connect, log in if the node's URL has a password for Sentinels, and ask for
// the master's address or its replicas.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lock/core/base/time.h"
#include "lock/net/socket/stream.h"
#include "lock/redis/codec.h"
#include "lock/redis/replication/sentinel_poll.h"
#include "redlock/error.h"
#include "redlock/node_url.h"

namespace redlock::net {

struct SentinelReplica {
  NodeUrl::Endpoint address;
  bool is_up = false;
  std::string run_id;  // empty if the Sentinel has never reached it
};

struct SentinelAnswer {
  std::optional<NodeUrl::Endpoint> master{};  // for Topic::master
  std::vector<SentinelReplica> replicas{};    // for Topic::replicas
  Cause cause = Cause::none;                  // why there is no answer
  core::Naming naming = core::Naming::confirmed;
  core::ServerId run_id{};  // of the master, if it was asked
  std::string error{};      // what each Sentinel answered, for logs and errors

  [[nodiscard]] std::optional<redis::SentinelPoll::Choice> choice() const {
    return master ? std::optional(redis::SentinelPoll::Choice{*master, naming, run_id}) : std::nullopt;
  }
};

class SentinelDialogue {
 public:
  enum class Topic : std::uint8_t { master, replicas };
  using Ended = std::function<void(SentinelDialogue&)>;

  // `url` is the node's, and must outlive this object. A Sentinel gets its own password only, never the
  // master's. `moved` is that of Stream::Events.
  SentinelDialogue(StreamContext& context, const NodeUrl& url, NodeUrl::Endpoint sentinel, Topic topic,
                   std::function<void()> moved, Ended ended);

  // Asks until `limit`. `ended` is called once, perhaps before begin() returns, unless the stream is closed
  // before.
  void begin(core::Micros limit);
  // Open while the dialogue lasts. The owner must observe its deadline.
  [[nodiscard]] Stream& stream() { return stream_; }
  [[nodiscard]] const SentinelAnswer& answer() const { return answer_; }

 private:
  void ask(std::string_view user);
  void on_received();
  void on_reply(const redis::Value& reply);
  void on_error(std::string_view text, bool in_login);
  void on_address(const redis::Value& reply);
  void on_replicas(const redis::Value& reply);
  void on_stream_error(const StreamError& error);
  // `why` continues a sentence that begins with the Sentinel's address.
  void fail(Cause cause, const std::string& why);
  void end(SentinelAnswer answer);

  const NodeUrl& url_;
  const NodeUrl::Endpoint sentinel_;
  const Topic topic_;
  const Ended ended_;
  int replies_ = 0;  // since ask()
  bool sent_user_ = false;
  bool lacks_users_ = false;  // a Sentinel of Redis 6.0, whose AUTH takes only a password
  SentinelAnswer answer_;
  Stream stream_;
};

}  // namespace redlock::net
