// Turns typed requests into RESP, the protocol of Redis, and RESP into typed replies. An error reply becomes
// a cause and a printable line. A reply that breaks the protocol ends the connection. requests/ has the
// code for each kind of request.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "lock/core/messages/request.h"
#include "lock/redis/cluster/tag.h"

namespace redlock::redis {

// ---- requests --------------------------------------------------------------------------------------------

// Returns how many replies the server will send. An acquire may consist of several commands.
int replies_expected(const core::Request& request);

class Script;
// Returns the script that a request needs, or nullptr if it needs none.
const Script* script_of(const core::Request& request);

// An acquire sends SET, and then a script that creates the fencing token. If the server does not know the
// script, it has still executed the SET. Then send the request that this function returns: it only creates
// the token. Its reply answers the whole acquire.
core::CountRequest count_alone(const core::AcquireRequest& acquire);

// Appends a request's commands to `out`. A script is sent by its hash (EVALSHA), or in full (EVAL) if
// `full_script` is set. If the last request was the same, its bytes are copied. `subscriber` is the client
// whose hand-over messages this connection receives, if any; see take_own_message() in hand_over_message.h.
class Encoder {
 public:
  void append(const core::Request& request, std::string_view key, bool full_script, std::string& out,
              const Tag& tag, core::Waiter subscriber = core::kNobody);

 private:
  core::Request last_request_;
  std::string last_key_;
  bool last_full_script_ = false;
  core::Waiter last_subscriber_ = core::kNobody;
  std::string last_bytes_;
};

// Appends any command in RESP, given as its name and arguments. For a core::Request, use the Encoder.
void append_command(std::string& out, const std::vector<std::string_view>& arguments);

// Appends `eval`, an encoded EVAL of this script, as EVALSHA.
void append_by_hash(std::string& out, std::string_view eval, const Script& script);

// ---- replies ---------------------------------------------------------------------------------------------

// One reply from a server. RESP3 types other than push messages are converted to RESP2: a map becomes an
// array of twice its length, a set an array, a verbatim string a plain one, a double or a big number a
// status, and a boolean 1 or 0.
struct Value {
  enum class Type : std::uint8_t {
    nil,
    status,
    error,
    integer,
    bulk,
    array,
    push  // an unsolicited array, or the reply to SUBSCRIBE
  };
  Type type = Type::nil;
  std::int64_t integer = 0;
  std::string text;  // for the types status, error and bulk
  std::vector<Value> items;
};

struct DecoderLimits {
  std::size_t max_buffered_bytes = 1U << 20;  // for one incomplete reply
  std::size_t max_bulk_bytes = 512U << 10;
  std::size_t max_array_items = 4096;
  std::size_t max_line_bytes = 16U << 10;
  int max_depth = 4;
};

// Takes bytes as they arrive, and returns the values that hiredis parses from them.
class Decoder {
 public:
  enum class Status : std::uint8_t { value, need_more, broken };

  explicit Decoder(DecoderLimits limits = {});
  ~Decoder();
  Decoder(Decoder&&) noexcept;
  Decoder& operator=(Decoder&&) noexcept;

  // Adds bytes that have arrived. They are dropped if next() has returned `broken`.
  void feed(std::string_view bytes);
  // Takes the next complete value. If this returns `broken`, the connection must be closed. problem() then
  // has the reason, in one printable line.
  Status next(Value& out);
  [[nodiscard]] const std::string& problem() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

// ---- interpreting replies --------------------------------------------------------------------------------

struct Interpreted {
  core::Reply reply;
  // What went wrong, as printable text from the server's reply. Empty if nothing did. A lock may be granted
  // although the script for its fencing token failed. Then the text says why that script failed. After a
  // GuestRequest that did not fail, it is whatever the guest's codec passes on.
  std::string text;
  // True if the server does not know the script (NOSCRIPT). Then load it, and repeat the request.
  // After an acquire, send count_alone() instead.
  bool no_script = false;
  bool protocol_error = false;  // the command cannot have this reply: the connection must be closed
};

// Reads the replies to a request. `values` must have replies_expected(request) elements.
Interpreted interpret(const core::Request& request, const Value* values);

// Whether the server lacks the script that was named by its hash, and so has done nothing.
inline bool is_no_script(const Value& reply) {
  return reply.type == Value::Type::error && reply.text.starts_with("NOSCRIPT");
}

// Returns the cause of an error reply, such as `authentication` for NOAUTH and WRONGPASS.
Cause cause_of_error(std::string_view error_text);

// Whether an error reply says that the server does not know the command, or has disabled it.
bool is_unknown_command(std::string error_text);
// Whether it says that, or that the user may not run the command.
bool lacks_command(const std::string& error_text);
// If the error says that a lock script could not run a command, rewrites it to name that command.
void name_script_command(std::string& error_text);

// Makes a server's text safe for a log: one line, printable ASCII, at most 200 characters.
std::string clean_text(std::string_view text);

}  // namespace redlock::redis
