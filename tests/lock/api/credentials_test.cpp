// ClientOptions::credentials with real masters: when the provider is called, and what happens when it fails
// or hangs.
#include "redlock/credentials.h"

#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <memory>
#include <mutex>
#include <stdexcept>
#include <string>

#include "redlock/admin.h"
#include "tests/support/fake_server.h"
#include "tests/support/five_masters.h"
#include "tests/support/granted.h"
#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

using Provided = expected<Credentials, std::string>;

class ProvidedCredentials : public ::testing::Test {
 protected:
  // Calls of the provider may outlive the test.
  struct Shared {
    std::atomic<int> calls = 0;
    std::atomic<int> generation = 1;
    std::atomic<bool> open = false;
    std::mutex mutex;
    std::string log;
  };

  ProvidedCredentials() { rotate_to(1); }
  ~ProvidedCredentials() override { shared_->open = true; }

  static std::string password(int generation) { return "secret-" + std::to_string(generation); }
  void rotate_to(int generation) {
    server_.command(
        {"ACL", "SETUSER", "locker", "on", "resetpass", ">" + password(generation), "~*", "+@all"});
    server_.command(
        {"ACL", "SETUSER", "locker", "&*"});  // Redis 6.0 rejects this, and allows all channels anyway
    shared_->generation = generation;
  }
  // Returns the current password, after `before` has seen the number of the call.
  template <class Before>
  ClientOptions options(Before before, CredentialsOptions how = {.timeout = 10min}) const {
    ClientOptions made{.nodes = {server_.url()},
                       .user = "locker",
                       .guard = {.enabled = false},
                       .connect_timeout = 20s,
                       .min_node_timeout = 2s};
    made.log_level = LogLevel::trace;
    made.log = [shared = shared_](LogLevel, std::string_view line) {
      const std::lock_guard lock(shared->mutex);
      shared->log.append(line) += '\n';
    };
    const auto provide = [shared = shared_, before](const CredentialsRequest& request) {
      Provided provided = Credentials{.password = password(shared->generation)};
      before(++shared->calls, request, provided);
      return provided;
    };
    made.credentials = {provide, std::move(how)};
    return made;
  }
  static void as_it_is(int, const CredentialsRequest&, Provided&) {}
  auto hanging_in_calls_up_to(int last) const {
    return [shared = shared_, last](int call, const CredentialsRequest&, Provided&) {
      if (call <= last) eventually([&] { return shared->open.load(); }, 10min);
    };
  }
  bool logged(const std::string& part) const {
    const std::lock_guard lock(shared_->mutex);
    return has_substr(shared_->log, part);
  }
  static std::string failure(const ClientOptions& options, AcquireOptions call = {}) {
    const auto lease = LockManager::create(options)->try_acquire("job", std::move(call));
    return lease ? "granted" : lease.error().message();
  }

  RedisServer server_{volatile_server({}, "of-the-default-user")};
  std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
};

TEST_F(ProvidedCredentials, AreSharedByAllClientsWithTheseOptions) {
  const auto made = options([port = server_.port()](int, const CredentialsRequest& request, Provided&) {
    EXPECT_EQ(std::tie(request.host, request.port, request.user), std::tuple("127.0.0.1", port, "locker"));
  });
  for (int i = 0; i < 3; ++i) EXPECT_EQ(failure(made), "granted");
  EXPECT_TRUE(admin::inspect(made, {*LockName::make("job")}));
  EXPECT_EQ(shared_->calls, 1);
}

TEST_F(ProvidedCredentials, ThatWereChangedEarlyFailNoCall) {
  const auto made = options(as_it_is);
  for (int generation = 1; generation <= 3; ++generation) {
    rotate_to(generation);
    EXPECT_EQ(failure(made), "granted");
    EXPECT_EQ(shared_->calls, generation);
  }
  EXPECT_FALSE(logged("WRONGPASS"));
}

TEST_F(ProvidedCredentials, AreRenewedOnTheOpenConnectionEvenAfterARefusal) {
  const auto spoil = [](int call, const CredentialsRequest&, Provided& provided) {
    if (call == 2) provided->password = "secret-spoiled";
    if (call <= 2) provided->expires = std::chrono::system_clock::now() + 1s;
    if (call == 3) *provided = {.user = "default", .password = "of-the-default-user"};
  };
  auto manager = LockManager::create(options(spoil));
  auto lease = manager->acquire("job");
  ASSERT_TRUE(lease);
  EXPECT_TRUE(eventually([&] {
    return shared_->calls == 3 && !has_substr(server_.command({"CLIENT", "LIST"}), "user=locker");
  }));
  EXPECT_TRUE(manager->try_acquire("another"));
  for (const char* fact : {"new credentials", "credentials provider"}) EXPECT_TRUE(logged(fact)) << fact;
  EXPECT_FALSE(logged("connection lost"));
  EXPECT_FALSE(logged("secret"));
}

TEST_F(ProvidedCredentials, ThatAreRefusedWithOrWithoutAReplyLeaveTheOldLoginWorking) {  // S16
  FakeServer server([](int connection, const Arguments& arguments) -> Act {
    if (arguments.back() == password(2)) return {};
    if (arguments.back() == password(3)) return {.bytes = "-WRONGPASS\r\n"};
    if (auto answer = handshake_answer(connection, arguments); !answer.empty()) return {.bytes = answer};
    return {.bytes = arguments[0] != "SET" ? ":1\r\n" : arguments[1] == "lock:held" ? "$-1\r\n" : "+OK\r\n"};
  });
  auto made = options(as_it_is, {.refresh = 250ms});
  made.nodes = {server.url()};
  auto manager = LockManager::create(made);
  ASSERT_TRUE(manager->try_acquire("free"));
  for (const char* fact : {"new credentials", "WRONGPASS"}) {
    ++shared_->generation;
    ASSERT_TRUE(eventually([&] { return logged(fact); })) << fact;
    EXPECT_FALSE(granted(manager->try_acquire("held")));
    EXPECT_TRUE(manager->try_acquire("free"));
  }
  EXPECT_FALSE(logged("connection lost") || logged("protocol error"));
}

TEST_F(ProvidedCredentials, AreRenewedWhenTheServerHasForgottenThem) {
  FakeServer server([](int connection, const Arguments& arguments) -> Act {
    if (auto answer = handshake_answer(connection, arguments); !answer.empty()) return {.bytes = answer};
    return {.bytes = arguments[0] == "AUTH" ? "+OK\r\n" : "-NOAUTH Authentication required.\r\n"};
  });
  auto made = options(as_it_is);
  made.nodes = {server.url()};
  auto manager = LockManager::create(made);
  EXPECT_FALSE(granted(manager->try_acquire("job")));
  EXPECT_TRUE(eventually([&] { return server.count("AUTH") >= 2; }));
  EXPECT_EQ(server.accepted(), 1);
}

TEST_F(ProvidedCredentials, ThatSeemExpiredAreTriedSinceTheClockMayBeWrong) {
  const auto expire = [](int, const CredentialsRequest&, Provided& provided) {
    provided->expires = std::chrono::system_clock::now() - 1h;
  };
  EXPECT_EQ(failure(options(expire)), "granted");
}

TEST_F(ProvidedCredentials, AProviderThatFailsOrThrowsIsNamed) {
  const auto fail = [](int, const CredentialsRequest&, Provided& provided) {
    provided = unexpected<std::string>("it is sealed");
  };
  EXPECT_TRUE(mentions(failure(options(fail, {.name = "our vault"})), {"our vault", "it is sealed"}));
  const auto thrown = failure(options([](auto&&...) { throw std::runtime_error("secret-1"); }));
  EXPECT_TRUE(mentions(thrown, {"credentials provider", "exception"}));
  EXPECT_THAT(thrown, Not(HasSubstr("secret")));
  EXPECT_FALSE(logged("secret"));
}

TEST_F(ProvidedCredentials, AProviderThatHangsIsNamedAndDelaysNoDestructor) {
  EXPECT_TRUE(mentions(failure(options(hanging_in_calls_up_to(99)), {.ttl = 200ms}),
                       {"credentials provider", "not responded"}));
  EXPECT_TRUE(mentions(failure(options(hanging_in_calls_up_to(99), {.timeout = 50ms})),
                       {"credentials provider", "50ms"}));
}

TEST_F(ProvidedCredentials, AProviderThatHangsOnceIsCalledAgain) {
  EXPECT_TRUE(LockManager::create(options(hanging_in_calls_up_to(1), {.timeout = 50ms}))
                  ->acquire("job", {.wait = 30s}));
}

TEST_F(ProvidedCredentials, AProviderThatIsAlwaysTooSlowStillLetsTheClientIn) {
  const auto late = [](int, const CredentialsRequest& request, Provided&) {
    EXPECT_TRUE(eventually([&] { return request.stop.stop_requested(); }));
  };
  EXPECT_TRUE(LockManager::create(options(late, {.timeout = 50ms}))->acquire("job", {.wait = 30s}));
}

TEST_F(ProvidedCredentials, AProviderThatAlwaysHangsCostsFourThreads) {
  const auto manager = LockManager::create(options(hanging_in_calls_up_to(99), {.timeout = 1ms}));
  EXPECT_TRUE(eventually([&] { return logged(" 4 calls"); }));
  EXPECT_EQ(shared_->calls, 4);
}

#ifndef __SANITIZE_THREAD__  // it does not support threads in the child of a process with threads
TEST_F(ProvidedCredentials, AForkedChildDoesNotWaitForItsParentsCall) {
  auto made = options(hanging_in_calls_up_to(1));
  made.log = nullptr;
  const auto manager = LockManager::create(made);
  ASSERT_TRUE(eventually([&] { return shared_->calls == 1; }));
  const pid_t child = ::fork();
  if (child == 0) ::_exit(failure(made) == "granted" ? 0 : 1);
  int status = -1;
  ::waitpid(child, &status, 0);
  EXPECT_EQ(status, 0);
}
#endif

TEST_F(ProvidedCredentials, ExcludeAPassword) {
  auto made = options(as_it_is);
  made.password = "x";
  EXPECT_TRUE(mentions(validate(made)->detail, {"credentials provider", "password"}));
}

}  // namespace
}  // namespace redlock::test
