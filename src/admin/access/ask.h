// Sends commands to all nodes at the same time and collects the replies.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/access/one_shot.h"
#include "lock/core/base/time.h"
#include "lock/net/uv_host.h"
#include "lock/redis/cluster/tag.h"

namespace redlock::admin {

// The commands for one node, each with one reply. A node whose question has no commands is not asked.
struct Question {
  std::vector<std::vector<std::string>> commands;

  // Keys are given without the node's hash tag.
  Question& add(const std::vector<std::string_view>& arguments);
};

const redis::Tag& tag_of(net::UvHost& host, core::Node node);

// Sends a question to one Redis node. `done` is called exactly once.
void send_question(net::UvHost& host, core::Node node, const Question& question, core::Millis timeout,
                   std::function<void(net::RawAnswer)> done);

// Whether the node answered, and its reply to the command at this position has this type.
bool has_reply(const net::RawAnswer& answer, redis::Value::Type type, std::size_t position = 0);

// Sends each node its question, and returns when all of them have answered or timed out. `questions` has one
// entry for each node, in the order of ClientOptions::nodes. A node whose question has no commands gets an
// empty answer. The time for connecting to a node does not count towards `timeout`.
std::vector<net::RawAnswer> ask(OneShot& shot, const std::vector<Question>& questions, core::Millis timeout);

// Sends the same question to every node.
std::vector<net::RawAnswer> ask_all(OneShot& shot, const Question& question, core::Millis timeout);

}  // namespace redlock::admin
