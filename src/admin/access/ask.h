// Sends commands to all nodes at the same time and collects the replies.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "admin/access/one_shot.h"
#include "lock/core/base/time.h"
#include "lock/net/uv_host.h"

namespace redlock::admin {

// The commands for one node in Redis' wire format (RESP), and the number of their replies. A node whose
// question has no commands is not asked.
struct Question {
  std::string resp;
  int replies = 0;

  // Appends a command that has one reply.
  Question& add(const std::vector<std::string_view>& arguments);
};

// Whether the node answered, and its reply to the command at this position has this type.
bool has_reply(const net::RawAnswer& answer, redis::Value::Type type, std::size_t position = 0);

// Sends each node its question, and returns when all of them have answered or timed out. `questions` has one
// entry for each node, in the order of ClientOptions::nodes. A node whose question has no commands gets an
// empty answer. The time for connecting to a node does not count towards `timeout`.
std::vector<net::RawAnswer> ask(OneShot& shot, const std::vector<Question>& questions, core::Millis timeout);

// Sends the same question to every node.
std::vector<net::RawAnswer> ask_all(OneShot& shot, const Question& question, core::Millis timeout);

}  // namespace redlock::admin
