// The options of a client, and those of a call that acquires a lock. Every member has a default value, so you
// can use designated initializers for a few members without a compiler warning.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "redlock/credentials.h"
#include "redlock/error.h"
#include "redlock/export.h"
#include "redlock/result.h"
#include "redlock/short_text.h"

namespace redlock {

class Observer;

// How important a log line is:
// - trace: each step of each lock
// - info: a failure that the client will retry
// - warning: something that an operator should look into
// - error: no lock can be acquired and calls wait, or a held lock cannot be extended and will be lost. The
//   client repeats such a message every minute. Also, once: its deployment exists in another Redis database.
enum class LogLevel : std::uint8_t { trace, info, warning, error };

// TLS settings for rediss:// and rediss+sentinel://, and for databases whose URL asks for it, such as with
// ?sslmode=verify-full. All files are in PEM format. For each new connection, the client reads files that
// have changed. So you can replace certificates without a restart. TLS 1.2 or later is required.
struct TlsOptions {
  std::string ca_file{};           // certificates of the accepted authorities; empty: those of the system
  std::string certificate_file{};  // the client's certificate and its chain, if nodes require one
  std::string key_file{};          // the key of that certificate, without a passphrase
  std::string server_name{};       // the name in the nodes' certificates, if it is not the host in the URL
  // Check the nodes' certificates. If false, the client accepts any certificate. An attacker on the network
  // can then pretend to be the node, and read and change everything, including the password.
  bool verify = true;
};

// Settings of the guard. A node may have forgotten a lock if it was restarted, promoted or flushed, if it
// evicts keys, or if its clock was changed. The guard ignores the node's votes until every such lock has
// expired; see docs/concepts/safety.md. All clients of a deployment must use the same guard settings, number
// of nodes and max_ttl.
struct GuardOptions {
  bool enabled = true;
  // The name of the deployment, which is all clients and nodes that share locks: 1 to 32 letters, digits,
  // dots, dashes and underscores. Nodes refuse clients with another name.
  std::string deployment = "default";
  // How much longer a node settles if it has or had replicas. Such a node may be a replica that was promoted.
  // Its former master may then still grant locks for a while. The promoted node must not vote before these
  // locks have expired. Keep the default: with less than 8 s, a former master's votes can outlast it.
  std::chrono::milliseconds grace{12000};
};

// Who holds the locks of a client, as `redlock inspect` and `redlock list` show it to other people. Set it
// only if the client works for another process than its own. Others see it once a lock was extended. With
// `program`, they see it at once for the client's first 16 locks.
struct HolderIdentity {
  std::string host{};           // empty: this machine's name
  std::string program{};        // empty: the name of this process's executable file
  std::int64_t process_id = 0;  // 0: this process
};

struct ClientOptions {
  // The URLs of the N independent nodes, at most 15; see node_url.h. Use an odd N, usually 5 Redis masters.
  // An even N works, but causes a warning. With N = 1 the lock depends on a single node, which is usual for a
  // database. Two URLs with the same address are refused. "host:port" is short for "redis://host:port". An
  // entry may also be a list, such as the value of REDLOCK_NODES; see split_node_urls().
  std::vector<std::string> nodes{};
  std::string prefix = "lock:";  // the key of a lock is this prefix and the lock's name; may be empty
  std::optional<std::string> password{};  // for nodes whose URL contains none
  std::optional<std::string> user{};
  // Use this instead of `password`: the password is the first line of this file. The client reads the file
  // for each new connection, so you can change the password without a restart. It must be a regular file, not
  // a pipe.
  std::optional<std::string> password_file{};
  TlsOptions tls{};
  GuardOptions guard{};

  std::chrono::milliseconds max_ttl{30000};  // the longest ttl that any client of this deployment may use
  // The time limit for the first attempt to connect and log in. Later attempts may take four times as long to
  // connect, and eight times as long to log in. A call that needs the node waits for them until its deadline.
  std::chrono::milliseconds connect_timeout{1000};
  // The lower limit of the node timeout, which is four round trips and at most ttl/4. After that time, a call
  // goes on without the node if a majority has replied. Otherwise it keeps waiting until its deadline.
  std::chrono::milliseconds min_node_timeout{50};

  // If another client holds the lock, join a wait queue on the nodes. When the lock is released, the nodes
  // hand it to the first client in the queue, with one message.
  //
  // If false, the client tries again after a random pause, which grows up to 250 ms. Clients with and without
  // this setting can use the same lock. But a client that does not join the queue may never find the lock
  // free while others wait in it. If the nodes do not permit the queue's commands (docs/operate/acl.md), the
  // client works as if this were false.
  bool waiting_line = true;

  // Limits for waiting calls. A call that exceeds one of them gets `overloaded`.
  std::size_t max_waiters_per_name = 10000;  // calls of this client that wait for the same name
  std::size_t max_pending_calls = 100000;    // calls of this client that wait for any lock

  // Called for every log line, on the client's loop thread. It must neither block nor throw. Log lines never
  // contain a password. Without this function, the client writes two kinds of line to stderr, each at most
  // once a minute: why a lease was lost, and why calls without a time limit wait although nobody holds the
  // lock, such as a misspelled host. It also reports once that a thread waits for its own lock, and settings
  // that can give a lock two holders.
  std::function<void(LogLevel, std::string_view)> log{};
  // The least important lines that `log` gets. With `trace`, it gets one for each step of each lock, which
  // takes longer than the lock itself.
  LogLevel log_level = LogLevel::info;

  // Gets an event whenever a lock is acquired, refused, released or lost, and the state of the nodes. Use an
  // observer for one client only. See observer.h.
  std::shared_ptr<Observer> observer{};
  HolderIdentity holder{};

  // Use this instead of `password` if credentials expire: a function that returns user and password, for
  // nodes whose URL contains no password. See credentials.h.
  CredentialsProvider credentials{};

  // By default, the callers of this client that are already waiting when it gets a lock pass it on among
  // themselves for up to 20 ms, without asking the nodes. That makes a hot lock many times faster, but they
  // overtake waiters in other processes. If true, every release goes to the nodes, which hand the lock to the
  // client that has waited longest.
  bool strict_order = false;

  // The TTL of leases that have the watchdog and do not set AcquireOptions::ttl. Without a value it
  // is 10 s, unless one Sentinel failover takes away the majority, as with a single redis+sentinel:// node.
  // Then it is guard.grace plus 18 s, so that leases survive a planned failover. max_ttl limits it.
  std::optional<std::chrono::milliseconds> default_ttl{};
};

struct AcquireOptionsView;

// The options of a call that acquires a lock or adopts a detached lease.
struct AcquireOptions {
  static constexpr std::chrono::milliseconds kDefaultTtl{10000};

  // How long the lock stays on the nodes if its holder dies. While the holder runs, the watchdog extends the
  // lock. From 5 ms to ClientOptions::max_ttl. Without a value, a lease with the watchdog gets
  // ClientOptions::default_ttl, and any other gets kDefaultTtl.
  std::optional<std::chrono::milliseconds> ttl{};

  // How long to wait if another client holds the lock, or if too few nodes vote. Without a value (the
  // default), or with milliseconds::max(), the call waits until it is cancelled. With 0 it does not wait for
  // another holder, nor for nodes that are down. It waits for slow nodes for up to three quarters of the ttl,
  // at most 22.5 s, and only while more than min_validity is left; see also try_timeout.
  //
  // If several clients try to get a free lock at the same moment, one of them gets it. With waiting_line
  // off, it can happen that none of them gets it.
  std::optional<std::chrono::milliseconds> wait{};

  // Refuse the lease unless it is valid for longer than this when it is granted.
  std::chrono::milliseconds min_validity{0};
  // The lease ends after this time, even if the watchdog could extend it. It must be at least 5 ms, and
  // longer than min_validity. Without a value there is no limit.
  std::optional<std::chrono::milliseconds> max_hold{};
  bool watchdog = true;  // extend the lease every ttl/3 until it is released
  // If another client has the lock, report in Error::time_left how long its lock still lasts. A call that
  // tries more than once reports this even if it is not set.
  bool want_time_left = false;
  bool fencing = false;    // get a fencing token with the lease; see fencing.h
  std::stop_token stop{};  // cancels the wait, not the lease

  // The minimum time before another client can get the lock, counted from when it was granted. An earlier
  // release returns at once, but the nodes keep the lock until this time has passed. At most max_ttl.
  //
  // Use this for a job that several machines start at about the same time, but that only one of them should
  // do. With a watchdog, the keys are extended to this time at once, so it also holds if the process dies.
  // It has no effect on a lease that expired or was taken by another client.
  std::chrono::milliseconds min_hold{0};

  // What the lock is held for, such as "import of customer 4711". `redlock inspect` shows it to other people,
  // so it must not contain a secret. At most 200 bytes. The client stores it on the nodes, together with
  // ClientOptions::holder, when it extends or detaches the lease for the first time. So other people see it
  // after a third of the ttl.
  ShortText note{};
  // Any bytes of yours that the nodes store together with the lock, at most 200. Unlike the note, they are
  // there from the beginning. Others can read them, for example to find a leader; see leader.h.
  ShortText value{};
  // An id of yours that the log lines and events of this call contain, such as the id of the web request, or
  // a W3C traceparent. At most 200 bytes. It is not stored on the nodes.
  ShortText request_id{};

  // Limits the whole duration of a try, which is a call whose `wait` is 0. Set it if you would rather fail
  // than ride out a stall of the nodes. Once a majority has been silent for as long as a try would wait, with
  // or without this option, further tries fail at once until the nodes answer again.
  std::optional<std::chrono::milliseconds> try_timeout{};

  operator AcquireOptionsView() const;  // NOLINT(google-explicit-constructor)
};

// The parameter type of calls that are used with co_await. Pass an AcquireOptions, or its members in braces.
// A view only refers to its stop token, so do not store it.
//
// In a co_await expression, g++ 12 destroys the members of a temporary aggregate twice. That frees the state
// of a std::stop_token while it is in use, but is harmless for this type, which has no destructor.
struct AcquireOptionsView {
  // Refers to a stop token without owning it.
  class StopTokenRef {
   public:
    constexpr StopTokenRef() : token_(nullptr) {}
    StopTokenRef(const std::stop_token& token) : token_(&token) {}  // NOLINT(google-explicit-constructor)
    [[nodiscard]] std::stop_token get() const { return token_ != nullptr ? *token_ : std::stop_token{}; }

   private:
    const std::stop_token* token_;
  };

  std::optional<std::chrono::milliseconds> ttl{};
  std::optional<std::chrono::milliseconds> wait{};
  std::chrono::milliseconds min_validity{0};
  std::optional<std::chrono::milliseconds> max_hold{};
  bool watchdog = true;
  bool want_time_left = false;
  bool fencing = false;
  StopTokenRef stop{};
  std::chrono::milliseconds min_hold{0};
  ShortText note{};
  ShortText value{};
  ShortText request_id{};
  std::optional<std::chrono::milliseconds> try_timeout{};

  [[nodiscard]] AcquireOptions copy() const {
    return {ttl,        wait,     min_validity, max_hold, watchdog,   want_time_left, fencing,
            stop.get(), min_hold, note,         value,    request_id, try_timeout};
  }
};

inline AcquireOptions::operator AcquireOptionsView() const {
  return {ttl,  wait,     min_validity, max_hold, watchdog,   want_time_left, fencing,
          stop, min_hold, note,         value,    request_id, try_timeout};
}

// Returns one `invalid` error that lists all mistakes, or nothing if the options are valid.
REDLOCK_API std::optional<Error> validate(const ClientOptions& options);
// Takes the values literally, whereas a call first adapts the default ttl and an unlimited wait.
REDLOCK_API std::optional<Error> validate(const AcquireOptions& options, const ClientOptions& client);

// Returns one line for each setting that works but is unwise, for instance an even number of nodes, or a
// single Redis server.
REDLOCK_API std::vector<std::string> warnings(const ClientOptions& options);

}  // namespace redlock
