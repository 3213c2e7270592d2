// Declares how each kind of request is sent, and how its replies are read. Each kind has one overload of each
// function below, in a file of this folder (src/lock/redis/requests). codec.cpp calls these functions for every
// kind, so the code does not compile if one is missing.
#pragma once

#include <string>
#include <string_view>

#include "lock/core/messages/request.h"
#include "lock/redis/codec.h"
#include "lock/redis/resp.h"
#include "lock/redis/scripts.h"

namespace redlock::redis {

// Where to append a request's commands, and for which key.
struct Target {
  std::string& out;
  std::string_view key;
  bool full_script = false;  // true: send scripts in full by EVAL; false: by hash, by EVALSHA
};

// Appends EVAL or EVALSHA with the lock's key and then `words`.
template <class... Words>
void append_script(const Target& to, const Script& script, const Words&... words) {
  append_words(to.out, std::string_view(to.full_script ? "EVAL" : "EVALSHA"),
               to.full_script ? script.text() : script.sha1(), std::string_view("1"), to.key, words...);
}

// Appends EVAL or EVALSHA with two keys, the lock and its fencing counter, and then `words`.
template <class... Words>
void append_fencing_script(const Target& to, const Script& script, const Words&... words) {
  append_words(to.out, std::string_view(to.full_script ? "EVAL" : "EVALSHA"),
               to.full_script ? script.text() : script.sha1(), std::string_view("2"), to.key,
               Joined{kFencePrefix, to.key}, words...);
}

// ---- one overload for each kind --------------------------------------------------------------------------

// Returns the script that the request needs, or nullptr if it needs none.
const Script* script_of(const core::AcquireRequest& request);
const Script* script_of(const core::CountRequest& request);
const Script* script_of(const core::ExtendRequest& request);
const Script* script_of(const core::RaiseRequest& request);
const Script* script_of(const core::EnterRequest& request);
const Script* script_of(const core::RemoveRequest& request);
const Script* script_of(const core::KeepRequest& request);
const Script* script_of(const core::LookRequest& request);
const Script* script_of(const core::JoinRequest& request);
const Script* script_of(const core::ValueRequest& request);

void append(const core::AcquireRequest& request, const Target& to);
void append(const core::CountRequest& request, const Target& to);
void append(const core::ExtendRequest& request, const Target& to);
void append(const core::RaiseRequest& request, const Target& to);
void append(const core::EnterRequest& request, const Target& to);
void append(const core::RemoveRequest& request, const Target& to);
void append(const core::KeepRequest& request, const Target& to);
void append(const core::LookRequest& request, const Target& to);
void append(const core::JoinRequest& request, const Target& to);
void append(const core::ValueRequest& request, const Target& to);

Interpreted read(const core::AcquireRequest& request, const Value* values);
Interpreted read(const core::CountRequest& request, const Value* values);
Interpreted read(const core::ExtendRequest& request, const Value* values);
Interpreted read(const core::RaiseRequest& request, const Value* values);
Interpreted read(const core::EnterRequest& request, const Value* values);
Interpreted read(const core::RemoveRequest& request, const Value* values);
Interpreted read(const core::KeepRequest& request, const Value* values);
Interpreted read(const core::LookRequest& request, const Value* values);
Interpreted read(const core::JoinRequest& request, const Value* values);
Interpreted read(const core::ValueRequest& request, const Value* values);

}  // namespace redlock::redis
