// Handles the requests and replies on one connection, without I/O. It encodes requests in order, matches
// replies with them, and applies timeouts. A request that timed out stays in the list, so that its late reply
// can still be matched and delivered.
//
// A *vote* is a node's answer to a request for a lock or for its extension. It counts only if the guard's
// *check* shows that the node has forgotten no lock. So each write that asks for votes ends with such a
// check.
//
// The check also reveals shifted replies, because its own replies then have the wrong types. Without the
// guard, a barrier (barrier.h) takes its place. A *lone* vote, which is the only request in flight, does not
// wait for one: it can only be confused with a later request, so the barrier is sent if one follows in time.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "lock/client/interface/host.h"
#include "lock/core/base/time.h"
#include "lock/core/guard/verification_schedule.h"
#include "lock/core/messages/request.h"
#include "lock/core/vote/rtt.h"
#include "lock/net/link/node_link.h"
#include "lock/net/link/raw_answer.h"
#include "lock/net/redis/pending.h"
#include "lock/net/redis/repeats.h"
#include "lock/redis/batch.h"
#include "lock/redis/codec.h"
#include "lock/redis/verifier.h"

namespace redlock::net {

// An answer that does not come from the node: the node is down, or the request could not be sent. The
// connection delivers it at the end of the loop iteration.
struct LocalAnswer {
  client::RequestTag tag{};
  core::Reply reply{};
  std::string text;
  std::unique_ptr<RawCall> raw;  // only for raw commands, which have no tag
};

class Pipeline {
 public:
  // The limit of unanswered requests on one connection; further requests fail at once. A healthy node stays
  // below it, even if ten thousand leases are extended at once. If a node hangs, its requests use only a few
  // MB. Requests that remove a key may use twice the limit, so that locks can be released even then.
  static constexpr std::size_t kBacklog = 16384;

  using OnReply = std::function<void(const client::RequestTag&, const core::Reply&, std::string_view text)>;
  // Gets the result of the guard's check. Called right before OnReply gets the votes that were sent together
  // with this check.
  using OnCheck = std::function<void(const core::Reading&)>;

  // Gets the result of a check that was a full verification, which also reads the server's identity and
  // memory settings. Called right before OnCheck.
  using OnVerified = std::function<void(const core::Verification&)>;

  // Without `on_check`, the pipeline sends no checks. Without `on_verified`, it never sends a full
  // verification.
  Pipeline(redis::Encoder& encoder, core::Micros min_timeout, OnReply on_reply, OnCheck on_check = {},
           OnVerified on_verified = {});

  // Call this before the first request. Only the checks of a cluster's slot are searched for migrations.
  void set_tag(redis::Tag tag) {
    tag_ = std::move(tag);
    verifier_ = redis::Verifier(tag_);
    check_memory_.may_be_slot = !tag_.empty();
  }
  [[nodiscard]] const redis::Tag& tag() const { return tag_; }

  // Call this when SUBSCRIBE for the hand-over messages of `waiter` is sent, and with kNobody when that
  // subscription fails or ends. clear() resets it. `heard` gets the messages that arrive inside replies.
  using OnMessage = std::function<void(std::string_view)>;
  void set_subscriber(core::Waiter waiter, OnMessage heard) {
    subscriber_ = waiter;
    on_message_ = std::move(heard);
  }

  [[nodiscard]] bool has_room(const core::Request& request) const;
  [[nodiscard]] bool has_room_for_raw() const { return pending_.size() < kBacklog; }
  void push(const client::RequestTag& tag, const core::Request& request, std::string_view key,
            core::Micros timeout_cap);
  void push_raw(std::string_view resp, int replies, core::Micros timeout, std::unique_ptr<RawCall> call);
  // Since Redis 7.2, a refused AUTH has no reply if the server has other output for this connection. That may
  // be a published message, so an empty pipeline would not help. The answer then has no values.
  void push_auth(std::string_view resp, core::Micros timeout, std::function<void(RawAnswer)> done);
  void push_silent(std::string_view resp);

  // Appends the guard's check for the unsent votes now, so that what is pushed next cannot delay them.
  void end_votes();

  // Removes the requests for which `remove` returns true. Does nothing once anything was sent.
  void withdraw(const NodeLink::RequestFilter& remove);

  // The bytes to write next. Call sent() right before the write: it starts the timeouts of these requests,
  // and appends the guard's check if there are votes among them.
  [[nodiscard]] std::string& out() {
    end_batch();
    return out_;
  }
  void sent(core::Micros now);

  // To read a reply, decode the next value into slot(), then call accept(). If accept() returns false, the
  // server broke the protocol: problem() has the reason, and the connection must end.
  redis::Value& slot();
  bool accept(core::Micros now);
  [[nodiscard]] const std::string& problem() const { return problem_; }

  // When to call expire(): at the first timeout or earlier. Empty if no request can time out.
  [[nodiscard]] std::optional<core::Micros> next_deadline() const { return next_deadline_; }
  void expire(core::Micros now);

  [[nodiscard]] std::size_t size() const { return pending_.size(); }
  // Returns whether the node still has to answer requests that were sent.
  [[nodiscard]] bool awaits_answers() const { return pending_.size() > unsent_; }
  // Returns when the oldest unanswered request was sent. Call it only if awaits_answers() is true.
  [[nodiscard]] core::Micros awaits_since() { return pending_.front().sent; }

  // Returns true if nothing was sent yet, and the unsent requests together would leave the node unchanged.
  // That is so if each request for a lock is followed by one that removes its token.
  [[nodiscard]] bool is_needless();

  // Call this when the connection has ended. Adds an answer for each request to `answers`, in order, and
  // resets the pipeline. The answer is `when_sent` if the request was sent, otherwise `when_not`. If an
  // invalid reply to the oldest request ended the connection, that request gets `front`.
  void fail_all(core::Reply when_sent, core::Reply when_not, std::optional<core::Reply> front,
                const std::string& text, std::vector<LocalAnswer>& answers);
  void clear();
  // Also drops the rest of the votes that are being delivered, if a callback closes the connection for good.
  void close() {
    clear();
    closed_ = true;
  }

  // Sets whether this server can return several sections of INFO in one reply; the guard's checks need two.
  // Call it before the first request; clear() resets it.
  void ask_by(redis::Sections sections) {
    sections_ = sections;
    check_commands_.clear();
  }

  [[nodiscard]] core::VerificationSchedule& schedule() { return schedule_; }
  [[nodiscard]] redis::Verifier& verifier() { return verifier_; }
  [[nodiscard]] core::RttEstimator& rtt() { return rtt_; }

 private:
  struct Vote {
    client::RequestTag tag;
    core::Reply reply;
    std::string text;
    bool timed_out = false;
  };

  Pending& add_pending();
  void note_vote(core::Micros timeout_cap);
  void encode(Pending& pending, bool needs_text = false);
  [[nodiscard]] bool needs_verification(core::Instant now);
  [[nodiscard]] bool may_batch(const core::Request& request);
  void end_batch();
  void answer_oldest(const redis::Interpreted& answer);
  void push_check();
  void push_barrier(Pending::Kind kind, core::Micros timeout = {});
  void finish_batch(core::Micros now);
  void finish_request(core::Micros now);
  void finish_request_with_message(core::Micros now);
  void finish_check();
  void finish_barrier();
  [[nodiscard]] bool passes_barrier(const redis::Value& reply);
  void deliver_votes();
  void report_check(core::Reading& reading, const core::Verification* whole);
  void expire_votes();
  void finish_raw(core::Micros now);
  bool repeat(bool lacked_script = false);
  void forget_scripts();
  // Returns whether this connection has sent the script's text before. Records that it has from now on.
  [[nodiscard]] bool note_script(const redis::Script* script);
  void sample(const Pending& answered, core::Micros now);
  void pop();

  redis::Encoder& encoder_;
  redis::Tag tag_;
  core::Micros min_timeout_;
  OnReply on_reply_;
  OnCheck on_check_;
  OnVerified on_verified_;
  core::Waiter subscriber_ = core::kNobody;
  OnMessage on_message_;
  core::VerificationSchedule schedule_;
  PendingRing pending_;
  std::size_t unsent_ = 0;     // number of requests not sent yet, the last ones in pending_
  std::size_t timed_out_ = 0;  // number of timed-out requests at the start of pending_, which expire() skips
  std::string out_;
  redis::Batch batch_;                       // the last requests of pending_, which are not in out_ yet
  std::vector<const redis::Script*> known_;  // scripts that the server has cached
  std::uint64_t known_since_ = 0;  // PendingRing::popped() of the first request that relies on known_
  Repeats repeats_;
  redis::Sections sections_ = redis::Sections::apart;
  std::string check_commands_;  // encoded for the first check on this connection
  redis::Verifier verifier_;
  std::optional<core::Micros> vote_cap_;  // the shortest timeout of the unsent votes; empty if there are none
  std::vector<Vote> votes_;               // votes whose reply has arrived, but not the reply to their check
  std::vector<Vote> counting_;            // the votes whose replies are being delivered
  std::vector<redis::Value> values_;      // the replies to the oldest request
  std::vector<redis::Value> check_values_;  // the replies to the oldest check or barrier
  redis::CheckMemory check_memory_;
  bool is_lone_ = false;        // the oldest request is a lone vote
  bool barrier_works_ = false;  // the server has executed the latest one
  bool closed_ = false;
  bool has_sent_ = false;
  int unbatched_votes_ = 0;  // how many more are sent alone, because the server has refused a batch
  std::size_t have_ = 0;
  std::string problem_;
  std::optional<core::Micros> next_deadline_;
  core::Micros last_sampled_{0};
  core::RttEstimator rtt_;
};

}  // namespace redlock::net
