// The connection to one node. It connects, logs in and carries requests. When it breaks, it connects again,
// with growing pauses, until its host (uv_host.h) closes it.
//
//   idle --start--> locating --> connecting --handshake--> up
//                    ^ |             |                     |
//                    | +---failed----+--------lost---------+
//                    |               v
//                    +--backoff-- waiting                  (closed, from everywhere, for good)
//
// MasterLocator finds the address, from the URL or from Sentinels. The connection is also replaced if nothing
// arrives on it while the server answers on a new one (silence_watch.h).
//
// If a provider gives the credentials, the connection awaits them between locating and connecting.
//
// Until the first attempt to connect has ended, requests are kept. After that, requests are sent if the
// connection is up. If it is down, they fail at once with the reason, and nothing is queued.
#pragma once

#include <uv.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lock/net/discovery/handshake.h"
#include "lock/net/link/failure.h"
#include "lock/net/link/host_context.h"
#include "lock/net/link/node_log.h"
#include "lock/net/link/reconnect.h"
#include "lock/net/redis/login.h"
#include "lock/net/redis/master_locator.h"
#include "lock/net/redis/pipeline.h"
#include "lock/net/redis/recovery_probe.h"
#include "lock/net/redis/silence_watch.h"
#include "lock/net/socket/stream.h"
#include "redlock/node_url.h"

namespace redlock::net {

class Connection {
 public:
  struct Events {
    Pipeline::OnReply reply;        // never called from inside send()
    Pipeline::OnCheck check;        // gets the results of the guard's checks; empty if the guard is off
    Pipeline::OnVerified verified;  // gets the results of those checks that were full verifications
    // Called when the connection is up. All requests of the previous connection have got their answers
    // before. `run_id` identifies the running server. The second argument is what the node reported for the
    // guard, or null if the guard is off.
    std::function<void(core::ServerId run_id, const core::Verification*)> up;
    std::function<void()> down;
    // Called for each push message that is not a reply, such as a hand-over message. A connection gets them
    // only after it has subscribed. If this function is empty or returns false, the message is a protocol
    // error, and the connection ends.
    std::function<bool(const redis::Value&)> heard;
  };

  // `slot` is set if the node is a slot of a cluster, and must outlive this object.
  Connection(HostContext& shared, const NodeUrl& url, Events events, Slot* slot = nullptr);
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  void start() {
    if (state_ == State::idle) attempt();
  }
  void send(const client::RequestTag& tag, const core::Request& request, std::string_view key,
            core::Micros timeout_cap);
  void raw(std::string_view resp, int replies, core::Micros timeout, std::function<void(RawAnswer)> done,
           LateAnswer late = LateAnswer::dropped, const redis::Script* script = nullptr);
  void end_votes() { pipeline_.end_votes(); }
  // The owner reports to it what checks find, and the verifications that it sends by raw().
  [[nodiscard]] core::VerificationSchedule& schedule() { return pipeline_.schedule(); }
  [[nodiscard]] redis::Verifier& verifier() { return pipeline_.verifier(); }
  // Call this when the server reports that it is a replica. The client then looks for the new
  // master. You may call this inside a callback of this connection, since the connection lasts
  // until the end of the loop iteration.
  void on_replica() { locator_.on_replica(); }
  // Call this with each verification. It may show that the client should look for another master.
  void on_verified(const core::Verification& found) { locator_.on_verified(found); }
  [[nodiscard]] core::Naming naming() const { return locator_.naming(); }
  void set_subscriber(core::Waiter waiter, Pipeline::OnMessage heard) {
    pipeline_.set_subscriber(waiter, std::move(heard));
  }
  void doubt_owner() { locator_.doubt_owner(); }
  // Call this when the client ends. Requests may still wait for the first connection. They are dropped if
  // together they would leave the node unchanged: a request for a lock and its release, for instance.
  void drop_needless();
  // Sets whether requests wait for the next attempt to connect while the connection is down, which then comes
  // sooner. Otherwise they fail at once.
  void await_next_attempt(bool awaits) {
    awaits_attempt_ = awaits;
    if (awaits && state_ == State::waiting && hurried_retry_at_ < retry_at_)
      arm(retry_at_ = hurried_retry_at_);
  }
  void withdraw(const NodeLink::RequestFilter& remove) { pipeline_.withdraw(remove); }
  // After this call, none of the Events is called. libuv still uses the memory of this object, so keep it
  // until the host's Lifetime (lifetime.h) is over.
  void close();

  // The host calls these three functions at the end of each loop iteration, in this order. It leaves out
  // check_timers() if libuv has not read the sockets in this iteration. If this process was paused, replies
  // may still be in the sockets, and their requests must not time out.
  void check_timers();
  void deliver();
  void flush();

  [[nodiscard]] const NodeUrl& url() const { return url_; }
  // The current server, as the URL, the Sentinels or a cluster name it.
  [[nodiscard]] const NodeUrl& address() const { return locator_.address(); }
  [[nodiscard]] const Identity& identity() const { return handshake_.identity(); }
  // Commands for raw() must already have this tag on their keys.
  [[nodiscard]] const redis::Tag& tag() const { return pipeline_.tag(); }
  [[nodiscard]] bool is_up() const { return state_ == State::up; }
  // Whether the last attempt to connect has only timed out, so that the server may just be slow.
  [[nodiscard]] bool is_late() const { return !is_up() && down_reply_.cause == Cause::connecting; }
  [[nodiscard]] bool has_reached_redis() const { return has_reached_redis_; }
  [[nodiscard]] bool is_local() const { return is_up() && stream_.is_local(); }
  [[nodiscard]] std::vector<CertificateDates> certificate_chain() const {
    return is_up() ? stream_.certificate_chain() : std::vector<CertificateDates>();
  }
  [[nodiscard]] std::size_t unanswered() const { return pipeline_.size(); }
  [[nodiscard]] std::uint64_t writes() const { return writes_; }
  [[nodiscard]] std::string delay() const;  // see NodeLink::delay()

 private:
  enum class State : std::uint8_t { idle, locating, awaiting_credentials, connecting, up, waiting, closed };

  [[nodiscard]] bool keeps_requests() const { return state_ == State::up || !tried_ || awaits_attempt_; }
  void answer_later(LocalAnswer answer);
  void attempt();
  void connect(std::optional<Failure> failure);
  void log_in();
  void send_handshake(std::string commands);
  void on_handshake(const redis::Value& value);
  void on_handshake_failed();
  void on_ready();
  void renew_login();
  void on_received();
  void on_stream_error(const StreamError& error);
  void on_protocol_error(const std::string& problem);
  void on_dead();
  void go_down(Failure failure);
  void arm(std::optional<core::Micros> at);
  void check_timers_soon();
  void write(std::string& out);

  HostContext& shared_;
  Events events_;
  const NodeUrl url_;
  Slot* slot_;
  NodeLog log_;
  State state_ = State::idle;
  bool tried_ = false;  // the first attempt to connect has ended
  bool awaits_attempt_ = false;
  bool has_reached_redis_ = false;
  MasterLocator locator_;
  Handshake handshake_;
  Pipeline pipeline_;
  Reconnect reconnect_;
  redis::Value value_;  // the current reply in the handshake
  Stream stream_;
  Authenticator login_;
  SilenceWatch silence_;
  RecoveryProbe recovery_;

  uv_timer_t timer_{};
  std::optional<core::Micros> armed_for_;
  bool timer_due_ = false;
  core::Micros handshake_sent_{0};
  core::Micros up_since_{0};
  core::Micros retry_at_{0};
  core::Micros hurried_retry_at_{0};  // replaces retry_at_ if a call needs the node meanwhile
  std::optional<core::Micros> write_failed_;

  bool up_event_due_ = false;
  bool down_event_due_ = false;
  core::Instant hello_sent_;
  core::Verification verification_;
  std::vector<LocalAnswer> answers_;
  std::vector<LocalAnswer> delivering_;
  core::Reply down_reply_;
  std::string down_text_;
  std::optional<Identity> leftover_;  // the previous connection, if it must be killed on the server
  std::uint64_t writes_ = 0;
};

}  // namespace redlock::net
