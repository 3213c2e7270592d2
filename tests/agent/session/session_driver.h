// Two connections to the first agent of keeper_driver.h, without sockets and in virtual time.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agent/server/session.h"
#include "tests/agent/keeper/commands/command_text.h"
#include "tests/agent/keeper/keeper_driver.h"
#include "tests/support/mentions.h"
#include "tests/support/own_loop.h"

namespace redlock::agent {

using namespace std::chrono_literals;
using keeper::words_of;
using test::mentions;

class SessionDriver : public keeper::KeeperDriver {
 protected:
  struct Peer {
    explicit Peer(Shared& shared) {
      session.emplace(shared, [this](const Reply& push) { messages.push_back(push.parts.back().text); });
    }

    std::deque<std::optional<Reply>> replies;
    std::size_t read = 0;
    Reply last;
    std::optional<core::Instant> good_until;  // of `last`
    std::vector<std::string> messages;
    std::optional<Session> session;
  };

  explicit SessionDriver(std::vector<std::string> keys = {}, bool has_old_server = false)
      : own(*first.keeper, {}, has_old_server,
            [this](const keeper::Message& message) { channels.deliver(message); }),
        shared{first.keeper->nodes,
               operations,
               first.keeper->leases,
               own,
               channels,
               signals,
               scans,
               journal,
               KeyPolicy(std::move(keys), journal)} {
    operations.signalled = [this](const std::string& name) { channels.signal(name); };
    operations.awaited = std::bind_front(&Channels::wake_when_free, &channels);
  }
  ~SessionDriver() override {
    idle_host.close();
    loop.drain();
  }

  static void send(Peer& peer, Arguments args) {
    peer.session->execute(std::move(args),
                          [&peer, &slot = peer.replies.emplace_back()](Reply reply, auto good_until) {
                            EXPECT_FALSE(slot) << "a second reply";
                            slot = peer.last = std::move(reply);
                            peer.good_until = good_until;
                          });
  }
  // Sends the commands as a pipeline. Returns the replies since the last call that had all of them, with "?"
  // for each that is missing. No time passes.
  std::string ask(Peer& peer, const std::string& commands = "") {
    for (Arguments& args : keeper::commands_of(commands)) send(peer, std::move(args));
    run(first, [] {});
    std::string text;
    for (std::size_t i = peer.read; i < peer.replies.size(); ++i)
      (text += text.empty() ? "" : " ") += peer.replies[i] ? keeper::text_of(masked(*peer.replies[i])) : "?";
    if (text.find('?') == std::string::npos) peer.read = peer.replies.size();
    return text;
  }
  std::string after(Millis time, Peer& peer) {
    pass(time);
    return ask(peer);
  }
  bool is_locked(const std::string& name) { return nodes[0].keys(now()).contains("lock:" + name); }

  std::vector<std::string> log;
  Statistics statistics;
  Journal journal{statistics, [this](LogLevel /*level*/, std::string_view line) { log.emplace_back(line); }};
  keeper::Operations operations{first.keeper->nodes, first.locks()};
  OwnCommands own;
  SignalWaits signals{first.keeper->nodes, operations};
  std::vector<std::string> announced;  // for other agents
  Channels channels{*first.keeper, signals,
                    [this](std::string_view notice) { announced.emplace_back(notice); }};
  test::OwnLoop loop;
  net::UvHost idle_host{loop, net::configure({.nodes = {"redis://127.0.0.1:1"}}).value()};  // never started
  Scans scans{first.keeper->nodes, operations, idle_host, {}, false};
  Shared shared;
  Peer me{shared};
  Peer rival{shared};

 private:
  // Replaces the values that differ between grants.
  static Reply masked(Reply reply) {
    if (reply.kind == Reply::Kind::nil_array) return Reply::status("none");
    if (Token::parse(reply.text)) return Reply::status("token");
    if (reply.number > 100'000'000) return Reply::status("large");
    for (Reply& part : reply.parts) part = masked(part);
    return reply;
  }
};

}  // namespace redlock::agent
