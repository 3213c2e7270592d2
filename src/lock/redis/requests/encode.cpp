// Encodes each kind of request. interpret.cpp reads the replies. Each script's first lines describe its
// arguments.
#include <atomic>
#include <variant>

#include "lock/core/base/assert.h"
#include "lock/redis/codec.h"
#include "lock/redis/requests/guest_codec.h"
#include "lock/redis/requests/target.h"

namespace redlock::redis {
namespace {

using core::HandOver;

std::atomic<const GuestCodec*> installed_guest_codec{nullptr};

// Appends EVAL or EVALSHA with two keys, the lock and its fencing counter, and then `arguments`.
template <class... Arguments>
void append_fencing_script(const Target& to, const Script& script, const Arguments&... arguments) {
  append_arguments(to.out, to.eval_command(), to.text_or_hash(script), std::string_view("2"), to.key(),
                   Key{to.tag, to.name, kFencePrefix}, arguments...);
}

void append(const core::CountRequest& request, const Target& to) {
  append_fencing_script(to, kCountScript, TokenDigits(request.token), Digits(request.proposal),
                        Digits(request.max_ttl));
}

// SET NX PX takes a free lock. If the client wants a fencing token, count.lua follows. If it wants to know
// when another holder's key expires, PTTL follows.
void append(const core::AcquireRequest& request, const Target& to) {
  append_arguments(to.out, std::string_view("SET"), to.key(), TokenDigits(request.token),
                   std::string_view("NX"), std::string_view("PX"), Digits(request.ttl));
  if (request.proposal != core::kNoFencing) append(count_alone(request), to);
  if (request.want_time_left) append_arguments(to.out, std::string_view("PTTL"), to.key());
}

// A client that knows only the token does not know whether it has a share, so it needs extend_share.lua, too.
void append(const core::ExtendRequest& request, const Target& to) {
  const TokenDigits token(request.token);
  const Digits ttl(request.ttl);
  const Digits ttl_limit = ttl_limit_of(request);
  if (request.share != core::Share::whole) {
    append_script(to, kExtendShareScript, token, ttl, flag(request.heal), ttl_limit, Digits(request.share),
                  Digits(request.fencing), Digits(request.max_ttl));
  } else if (request.fencing != core::kNoFencing) {
    append_fencing_script(to, kExtendFencedScript, token, ttl, flag(request.heal), ttl_limit,
                          Digits(request.fencing), Digits(request.max_ttl));
  } else {
    append_script(to, kExtendScript, token, ttl, flag(request.heal), ttl_limit);
  }
}

void append(const core::RaiseRequest& request, const Target& to) {
  append_fencing_script(to, kRaiseScript, TokenDigits(request.token), Digits(request.fencing),
                        Digits(request.max_ttl));
}

void append(const core::EnterRequest& request, const Target& to) {
  const std::string_view message = request.polls ? "2" : request.with_check ? "1" : "0";
  const auto append_with = [&](const auto&... permit) {
    append_script(to, kEnterScript, TokenDigits(request.token), Digits(request.ttl),
                  WaiterDigits(request.waiter), Digits(heartbeat_number(request.heartbeat, request.sharing)),
                  Digits(request.stay), Digits(request.arrival), flag(request.proposal != core::kNoFencing),
                  Digits(request.proposal), Digits(request.max_ttl), message, flag(request.take_free),
                  permit...);
  };
  if (request.permit == core::Share::whole) return append_with();
  append_with(Digits(request.permit));
}

const Script& removal_script(const core::RemoveRequest& request) {
  if (request.hand_over == HandOver::not_queued) return kRemoveScript;
  return request.has_share ? kReleaseShareScript : kReleaseScript;
}

void append(const core::RemoveRequest& request, const Target& to) {
  const TokenDigits token(request.token);
  if (request.hand_over == HandOver::not_queued) return append_script(to, kRemoveScript, token);
  append_script(to, removal_script(request), token, to.excluded(request.waiter), Digits(request.proposal),
                Digits(request.max_ttl), digit_of(request.hand_over));
}

void append(const core::KeepRequest& request, const Target& to) {
  append_script(to, kKeepScript, TokenDigits(request.token), Digits(request.ttl));
}

void append(const core::JoinRequest& request, const Target& to) {
  append_script(to, kJoinScript, TokenDigits(request.token), Digits(request.ttl), Digits(request.sharing),
                Digits(request.proposal), Digits(request.max_ttl));
}

void append(const core::LookRequest& /*request*/, const Target& to) {
  append_script(to, kLookScript);
}

void append(const core::GuestRequest& request, const Target& to) {
  guest_codec().append(request, to);
}

}  // namespace

void set_guest_codec(const GuestCodec& codec) {
  installed_guest_codec = &codec;
}

const GuestCodec& guest_codec() {
  const GuestCodec* const codec = installed_guest_codec;
  REDLOCK_ASSERT(codec != nullptr);
  return *codec;
}

const Script* script_of(const core::Request& request) {
  return std::visit(
      core::Overloaded{[](const core::AcquireRequest& one) {
                         return one.proposal != core::kNoFencing ? &kCountScript : nullptr;
                       },
                       [](const core::CountRequest&) { return &kCountScript; },
                       [](const core::ExtendRequest& one) {
                         if (one.share != core::Share::whole) return &kExtendShareScript;
                         return one.fencing != core::kNoFencing ? &kExtendFencedScript : &kExtendScript;
                       },
                       [](const core::RaiseRequest&) { return &kRaiseScript; },
                       [](const core::EnterRequest&) { return &kEnterScript; },
                       [](const core::RemoveRequest& one) { return &removal_script(one); },
                       [](const core::KeepRequest&) { return &kKeepScript; },
                       [](const core::JoinRequest&) { return &kJoinScript; },
                       [](const core::LookRequest&) { return &kLookScript; },
                       [](const core::GuestRequest& one) { return guest_codec().script_of(one); }},
      request);
}

int replies_expected(const core::Request& request) {
  const auto* acquire = std::get_if<core::AcquireRequest>(&request);
  if (acquire == nullptr) return 1;
  return 1 + (acquire->proposal != core::kNoFencing ? 1 : 0) + (acquire->want_time_left ? 1 : 0);
}

core::CountRequest count_alone(const core::AcquireRequest& acquire) {
  REDLOCK_ASSERT(acquire.proposal != core::kNoFencing);
  return {acquire.token, acquire.proposal, acquire.max_ttl};
}

// A client usually sends the same request to every node. So its bytes are made once, and copied for the other
// nodes. Each slot of a cluster needs other bytes.
void Encoder::append(const core::Request& request, std::string_view key, bool full_script, std::string& out,
                     const Tag& tag, core::Waiter subscriber) {
  const auto encode_into = [&](std::string& bytes) {
    const Target to{bytes, tag, key, full_script, subscriber};
    std::visit([&to](const auto& one) { redis::append(one, to); }, request);
  };
  if (!tag.empty()) return encode_into(out);
  if (last_bytes_.empty() || request != last_request_ || full_script != last_full_script_ ||
      key != last_key_ || subscriber != last_subscriber_) {
    last_bytes_.clear();
    encode_into(last_bytes_);
    last_request_ = request;
    last_full_script_ = full_script;
    last_key_ = key;
    last_subscriber_ = subscriber;
  }
  out += last_bytes_;
}

void append_command(std::string& out, const std::vector<std::string_view>& arguments) {
  append_header(out, '*', arguments.size());
  for (const auto argument : arguments) append_argument(out, argument);
}

void append_by_hash(std::string& out, std::string_view eval, const Script& script) {
  const std::size_t text = eval.find(script.text());
  REDLOCK_ASSERT(text != std::string_view::npos);
  out += eval.substr(0, eval.find('$'));  // the number of arguments
  append_text(out, "EVALSHA");
  append_text(out, script.sha1());
  out += eval.substr(text + script.text().size() + 2);
}

}  // namespace redlock::redis
