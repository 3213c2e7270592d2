// The first commands on a new connection. They log in, select the database, and show whether locks can work
// on this kind of server. They also ask for the connection's id (CLIENT ID) and the server's run id.
//
// The two ids are for the case that this connection breaks. The server may then have requests that it has not
// read yet, and execute them late. To prevent that, the next connection makes the server close the old one.
//
// If the guard is on, the handshake also asks for the facts that show whether the node may have forgotten
// locks. These facts are a *verification* (lock/core/guard/guard_facts.h).
//
// This class does no I/O: it returns the bytes to send, takes the replies, and decides whether the connection
// can be used.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "lock/core/guard/guard_facts.h"
#include "lock/core/messages/request.h"
#include "lock/redis/codec.h"
#include "lock/redis/verifier.h"
#include "redlock/node_url.h"

namespace redlock::net {

// The identity of one connection on its server.
struct Identity {
  std::int64_t client_id = 0;  // 0 if unknown
  std::string run_id;          // empty if unknown

  // A restarted server counts its client ids from the beginning. So a client id is only valid together with
  // the run id.
  [[nodiscard]] bool same_server(const Identity& other) const {
    return !run_id.empty() && run_id == other.run_id;
  }
  // The command that makes the server close this connection.
  [[nodiscard]] std::string kill_command() const;
};

// Removes the password from a server's error message, so that the message may be logged. A server that does
// not know AUTH repeats its arguments in the error.
std::string text_without(std::string text, const std::string& password);

class Handshake {
 public:
  enum class Step : std::uint8_t { more, again, ready, refused, protocol_error };

  // If `guarded` is set, the handshake includes the verification for the guard.
  explicit Handshake(const NodeUrl& url, bool guarded = false) : url_(url), guarded_(guarded) {}

  [[nodiscard]] bool verifies() const { return guarded_; }
  // Makes later handshakes refuse a server that is not a master. Takes effect at the next begin().
  void want_master() { wants_master_ = wants_replication_ = true; }
  void want_replication() { wants_replication_ = true; }
  void allow_cluster_member() { allows_cluster_member_ = true; }
  // Some proxies disconnect on a command that they do not know. Returns whether this changes the next
  // begin().
  bool omit_client_commands(bool omit) { return std::exchange(omits_client_, omit) != omit; }
  // Sets the password for the next begin().
  void use_password(std::string password) {
    url_.password = std::move(password);
    url_.has_password = true;
  }
  void use_user(std::string user) { url_.user = std::move(user); }
  // Starts a new handshake and returns the bytes to send.
  std::string begin();
  // After `again`, send the commands of verifier(), and pass on their replies, too.
  Step on_value(const redis::Value& value);
  [[nodiscard]] redis::Verifier& verifier() { return verifier_; }

  // The ids of the connection and of its server. Valid after on_value() returned `ready`.
  [[nodiscard]] const Identity& identity() const { return identity_; }
  // What the server reported for the guard. The caller must add the times of sending and receiving. Valid
  // after on_value() returned `ready`, if `guarded` was set.
  [[nodiscard]] const core::Verification& verification() const { return verification_; }
  // The reply to INFO replication, after want_replication(). Empty if the server has refused it.
  [[nodiscard]] const std::string& replication() const { return replication_; }
  // For a slot: the server's id in its cluster.
  [[nodiscard]] core::ServerId member() const { return member_; }
  [[nodiscard]] redis::Sections sections() const { return sections_; }
  // The reply to give to waiting requests. Valid after on_value() returned `refused`, or while turned_away()
  // is true.
  [[nodiscard]] core::Reply refusal() const;
  // Why the connection cannot be used. This text never contains the password. Valid like refusal().
  [[nodiscard]] const std::string& complaint() const { return complaint_; }
  [[nodiscard]] bool heard_nothing() const { return at_ == 0; }
  // Says which optional features this server lacks, and the consequences. Often empty. Valid after
  // on_value() returned `ready`.
  [[nodiscard]] const std::string& shortcomings() const { return shortcomings_; }
  // True if the server has sent one reply so far, and that is an error. If the connection then ends, this
  // error is the reason, such as "max number of clients" or protected mode.
  [[nodiscard]] bool turned_away() const { return at_ == 1 && !complaint_.empty(); }

 private:
  enum class Command : std::uint8_t {
    auth,
    select,
    client_id,
    set_name,
    info,
    replication,
    member,
    slots,
    script,
    sections,
    guard
  };

  Step on_error(Command command, std::string_view text);
  Step on_info(std::string_view info);
  Step on_member_info(std::string_view info);
  Step on_replication(std::string_view info);
  Step on_fact(const redis::Value& value);
  Step refuse(std::string why, Cause cause = Cause::other);
  void add_shortcoming(const std::string& what);
  [[nodiscard]] static std::string shortcoming(Command command);

  NodeUrl url_;
  bool guarded_;
  bool wants_master_ = false;
  bool wants_replication_ = false;
  bool allows_cluster_member_ = false;
  bool omits_client_ = false;
  std::vector<redis::Value> facts_;
  redis::Verifier verifier_;
  core::Verification verification_;
  redis::Sections sections_ = redis::Sections::apart;
  std::vector<Command> expected_;
  std::size_t at_ = 0;
  Identity identity_;
  std::string replication_;
  core::ServerId member_;
  Cause cause_ = Cause::none;
  std::string complaint_;
  std::string shortcomings_;
};

}  // namespace redlock::net
