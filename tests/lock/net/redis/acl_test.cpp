// Checks the permissions that docs/operate/acl.md recommends for clients (ACL rules). They must suffice: a
// client with only these permissions uses all functions, and the servers log no denial. They must grant
// nothing superfluous: the client uses each granted command.
#include <gtest/gtest.h>
#include <hiredis/hiredis.h>

#include <algorithm>
#include <fstream>
#include <future>
#include <memory>
#include <sstream>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "redlock/admin.h"
#include "redlock/lock_manager.h"
#include "tests/support/five_masters.h"
#include "tests/support/redis_server.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

enum class Rule {
  locker,
  locker_60,
  doctor,
  doctor_6
};  // the ACL rules, in the order of docs/operate/acl.md

std::string rule_in_the_manual(Rule wanted) {
  std::ifstream page(REDLOCK_DOCS "/operate/acl.md");
  std::string line;
  bool inside = false;
  int which = static_cast<int>(wanted);
  while (std::getline(page, line)) {
    if (inside && which-- == 0) return line;
    inside = line == "```acl";
  }
  return "the page has no such line";
}

std::string rule_of_lockers() {
  return rule_in_the_manual(server_is_before(6, 2) ? Rule::locker_60 : Rule::locker);
}
std::string rule_of_doctors() {
  return rule_in_the_manual(server_is_before(7, 0) ? Rule::doctor_6 : Rule::doctor);
}

std::vector<std::string> allowed_by(const std::string& rule) {
  std::vector<std::string> commands;
  std::istringstream words(rule);
  for (std::string word; words >> word;)
    if (word[0] == '+') commands.push_back(word.substr(1));
  return commands;
}

// Returns whether `stats`, the reply to INFO commandstats, counts this command. Before Redis 7, it counts
// CLIENT ID and the like as CLIENT.
bool was_called(const std::string& stats, std::string command) {
  if (server_is_before(7, 0)) command.resize(std::min(command.find('|'), command.size()));
  return has_substr(stats, "cmdstat_" + command + ":");
}

// A connection that is logged in.
class User {
 public:
  User(const RedisServer& server, const std::string& name, const std::string& password)
      : connection_(redisConnect("127.0.0.1", server.port()), &redisFree) {
    EXPECT_TRUE(may({"AUTH", name, password}));
  }
  // Runs the command, and returns whether the user may do so.
  bool may(const std::vector<std::string>& words) {
    std::vector<const char*> texts;
    for (const auto& word : words) texts.push_back(word.c_str());
    const std::unique_ptr<void, decltype(&freeReplyObject)> reply(
        redisCommandArgv(connection_.get(), static_cast<int>(texts.size()), texts.data(), nullptr),
        &freeReplyObject);
    return reply && static_cast<redisReply*>(reply.get())->type != REDIS_REPLY_ERROR;
  }

 private:
  std::unique_ptr<redisContext, decltype(&redisFree)> connection_;
};

TEST(Acl, TheRuleInTheManualSufficesAndGrantsNothingSuperfluous) {
  const auto rule = rule_of_lockers();
  ASSERT_EQ(rule.find("user locker on >choose-a-password "), 0U) << rule;
  RedisServers servers(3, {.durable = false, .password = {}, .settings = {rule}});
  ClientOptions options;
  options.nodes = servers.urls();
  options.user = "locker";
  options.password = "choose-a-password";
  options.min_node_timeout = 1000ms;
  options.connect_timeout = 20s;
  auto other = options;
  const auto ready = admin::init(options, {.force = true});
  ASSERT_TRUE(ready && ready->done);
  // A new server has none of the client's scripts in its cache. The rule must permit the client to send them.
  {
    auto made = LockManager::create(options);
    ASSERT_TRUE(made) << made.error().message();
    auto lease = made->acquire("a", {.wait = 30s});
    ASSERT_TRUE(lease) << lease.error().message();
    servers[0].command({"DEL", "lock:a"});  // the extension sets it again
    EXPECT_TRUE(lease->extend());
    EXPECT_EQ(servers[0].command({"EXISTS", "lock:a"}), "1");

    auto waiting = LockManager::create(other);
    ASSERT_TRUE(waiting);
    const auto held = waiting->acquire("a", {.wait = 0ms, .want_time_left = true});
    ASSERT_FALSE(held);
    EXPECT_EQ(held.error().code, ErrorCode::contended) << held.error().message();
    EXPECT_TRUE(held.error().time_left);

    const auto name = LockName::make("a");
    const auto seen = admin::inspect(options, {*name});
    ASSERT_TRUE(seen);
    EXPECT_EQ(seen->at(0).verdict, admin::Verdict::held);
    EXPECT_TRUE(admin::extend(options, *name, lease->token(), 20s));
    const auto status = admin::status(options);
    ASSERT_TRUE(status);
    EXPECT_TRUE(status->ready);
    // A client waits in the queue, and the release hands it the lock.
    auto next = std::async(std::launch::async, [&] { return waiting->acquire("a", {.wait = 60s}); });
    for (int i = 0; i < 3; ++i)
      EXPECT_TRUE(eventually([&] {
        return servers[i].command({"STRLEN", "redlock:line:lock:a"}) == "214" &&
               !servers[i].command({"CLIENT", "LIST", "TYPE", "pubsub"}).empty();
      }));
    // A client without the guard does not know the nodes' clocks when it enters the queue. So the nodes set
    // the time of its arrival. The rule must permit that, too.
    auto unguarded = other;
    unguarded.guard.enabled = false;
    auto plain = LockManager::create(unguarded);
    ASSERT_TRUE(plain);
    const auto late = plain->acquire("a", {.wait = 3s});
    ASSERT_FALSE(late);
    EXPECT_EQ(late.error().code, ErrorCode::contended) << late.error().message();
    EXPECT_EQ(lease->release(), Released::released);
    auto handed_over = next.get();
    ASSERT_TRUE(handed_over) << handed_over.error().message();
    EXPECT_EQ(handed_over->release(), Released::released);
    auto fenced = made->acquire("a", {.wait = 30s, .fencing = true});
    ASSERT_TRUE(fenced) << fenced.error().message();
    EXPECT_TRUE(fenced->extend());
    EXPECT_EQ(fenced->release(), Released::released);
    EXPECT_EQ(admin::release(options, *name, Token{})->result, Released::already_gone);

    auto both = made->acquire_all({"c", "d"}, {.wait = 30s});  // they are released in one batch
    ASSERT_TRUE(both) << both.error().message();
    EXPECT_EQ(both->release(), Released::released);

    std::vector<Lease> readers;  // enough for a long list
    while (readers.size() < 50)
      readers.push_back(made->acquire_shared("e", {.ttl = 2s, .wait = 30s}).value());
    for (; !readers.empty(); readers.pop_back()) EXPECT_EQ(readers.back().release(), Released::released);

    auto broken_one = made->acquire("b", {.wait = 30s});
    ASSERT_TRUE(broken_one) << broken_one.error().message();
    const auto broken = admin::break_lock(options, *LockName::make("b"), {.now = true});
    ASSERT_TRUE(broken) << broken.error().message();
    EXPECT_EQ(broken->result, admin::BreakResult::broken);
    for (const auto& key : broken->nodes) EXPECT_TRUE(key.broken) << key.found.node << ": " << key.found.text;
    // A node without its mark must settle, and a client stores that on the node. The rule must permit it.
    servers[2].command({"DEL", "redlock:guard"});
    EXPECT_TRUE(eventually([&] {
      return servers[2].command({"EXISTS", "redlock:guard", "redlock:settling"}) == "2";
    }));
  }
  for (int i = 0; i < 3; ++i)  // these keys outlive the lock
    servers[i].command({"DEL", "redlock:fence:lock:a", "redlock:line:lock:a"});
  EXPECT_TRUE(eventually([&] { return servers.key_count() == 7; }))
      << "three marks, three lists of nodes, and one that settles";
  for (int i = 0; i < 3; ++i) {
    auto denied = servers[i].command({"ACL", "LOG"});
    // Ignore denials of SCAN: `status` tries this command, and shows no number of locks if it is denied.
    const std::string scan = "object\nscan\n";
    for (auto at = denied.find(scan); at != std::string::npos; at = denied.find(scan))
      denied.erase(at, scan.size());
    EXPECT_THAT(denied, Not(HasSubstr("object\n")));
  }

  std::string called;
  for (int i = 0; i < 3; ++i) called += servers[i].command({"INFO", "commandstats"});
  const auto commands = allowed_by(rule);
  EXPECT_GE(commands.size(), 12U);
  User locker(servers[0], "locker", "choose-a-password");
  for (const auto& command : commands) {
    if (command == "client|kill") {
      EXPECT_TRUE(locker.may({"CLIENT", "KILL", "ID", "999999"}));
    } else if (command == "client|list") {  // clients send this and the next only to masters with replicas
      EXPECT_TRUE(locker.may({"CLIENT", "LIST", "TYPE", "replica"}));
    } else if (command == "wait") {
      EXPECT_TRUE(locker.may({"WAIT", "0", "1"}));
    } else if (!command.ends_with("range") || !server_is_before(7, 0)) {
      EXPECT_TRUE(was_called(called, command)) << command << " is not needed";
    }
  }
  // The user may not touch keys and channels of other programs. Redis before 6.2 does not restrict channels.
  EXPECT_FALSE(locker.may({"SET", "other:a", "x"}));
  EXPECT_FALSE(locker.may({"FLUSHALL"}));
  EXPECT_FALSE(locker.may({"ACL", "SETUSER", "locker", "+@all"}));
  EXPECT_EQ(locker.may({"PUBLISH", "other:a", "x"}), server_is_before(6, 2));
}

TEST(Acl, WithoutPermissionForTheQueueAClientWaitsByRetrying) {
  auto rule = rule_of_lockers();
  const std::string keys = "~redlock:*";
  rule.replace(rule.find(keys), keys.size(), "~redlock:guard");
  RedisServers servers(3, {.durable = false, .password = {}, .settings = {rule}});
  ClientOptions options;
  options.nodes = servers.urls();
  options.user = "locker";
  options.password = "choose-a-password";
  options.min_node_timeout = 1000ms;
  options.connect_timeout = 20s;
  options.guard.enabled = false;
  auto one = LockManager::create(options);
  auto two = LockManager::create(options);
  ASSERT_TRUE(one && two);
  auto lease = one->acquire("a", {.wait = 30s});
  ASSERT_TRUE(lease) << lease.error().message();
  auto next = std::async(std::launch::async, [&] { return two->acquire("a", {.wait = 60s}); });
  EXPECT_TRUE(eventually([&] {
    return has_substr(servers[0].command({"ACL", "LOG"}), "redlock:line:lock:a");
  }));
  EXPECT_EQ(lease->release(), Released::released);
  auto second = next.get();
  ASSERT_TRUE(second) << second.error().message();
  EXPECT_EQ(second->release(), Released::released);
}

TEST(Acl, TheDoctorsRuleSufficesAndAllowsNoChange) {
  const auto rule = rule_of_doctors();
  ASSERT_EQ(rule.find("user doctor on >choose-another "), 0U) << rule;
  RedisServers servers(3, {.durable = true, .password = "secret", .settings = {rule, rule_of_lockers()}});
  ClientOptions options;
  options.nodes = servers.urls();
  options.user = "doctor";
  options.password = "choose-another";
  options.connect_timeout = 20s;
  EXPECT_TRUE(admin::inspect(options, {*LockName::make("a")}));
  for (int i = 0; i < 2; ++i) servers[i].command({"SET", "lock:a", "x", "PX", "20000"});
  const auto status = admin::status(options);
  ASSERT_TRUE(status);
  EXPECT_EQ(status->nodes[0].locks, 1U);
  ClientOptions unguarded = options;  // otherwise nodes without a mark cannot complete a search
  unguarded.guard.enabled = false;
  const auto found = admin::find_locks(unguarded);
  ASSERT_TRUE(found);
  EXPECT_TRUE(found->complete);
  EXPECT_EQ(found->names, std::vector{*LockName::make("a")});
  const auto findings = admin::doctor(options, {.lock_user = "locker"});
  ASSERT_TRUE(findings);
  for (const auto& finding : *findings)
    EXPECT_TRUE(finding.id == "guard-unmarked" || finding.id == "same-host" ||
                finding.id.starts_with("version-"))
        << finding.id;
  EXPECT_FALSE(admin::init(options)->written);

  std::string called;
  for (int i = 0; i < 3; ++i) called += servers[i].command({"INFO", "commandstats"});
  for (const auto& command : allowed_by(rule))  // only masters with replicas get CLIENT LIST
    EXPECT_TRUE(was_called(called, command) || command == "client|list") << command << " is not needed";
  User doctor(servers[0], "doctor", "choose-another");
  EXPECT_TRUE(doctor.may({"ACL", "WHOAMI"}));
  for (const auto& words : std::vector<std::vector<std::string>>{{"ACL", "SETUSER", "doctor", "+@all"},
                                                                 {"ACL", "DELUSER", "locker"},
                                                                 {"CONFIG", "SET", "appendonly", "no"},
                                                                 {"SET", "lock:a", "x"},
                                                                 {"DEL", "lock:a"}})
    EXPECT_FALSE(doctor.may(words)) << words[0];
}

TEST(Acl, AReadOnlyUserCanInspect) {
  RedisServer server({.durable = false,
                      .password = {},
                      .settings = {"user looker on >pw resetkeys ~lock:* -@all +get +pttl +type"}});
  ClientOptions options;
  options.guard.enabled = false;
  options.nodes = {server.url()};
  options.user = "looker";
  options.password = "pw";
  options.connect_timeout = 20s;
  const auto seen = admin::inspect(options, {*LockName::make("a")});
  ASSERT_TRUE(seen);
  EXPECT_EQ(seen->at(0).verdict, admin::Verdict::free);
}

}  // namespace
}  // namespace redlock::test
