// Runs the examples that have no test of their own, to their end, against real servers. The program of the
// README runs with the address of one of the test's nodes.
#include <gtest/gtest.h>
#include <sys/syscall.h>

#include <csignal>
#include <deque>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "tests/outside/examples/ready_masters.h"
#include "tests/support/certificates.h"
#include "tests/support/program.h"
#include "tests/support/timed.h"

namespace redlock::test {
namespace {

class ExamplesTest : public ReadyMasters {
 protected:
  // Returns the output. The program must exit with 0.
  static std::string run(const std::string& name, const std::vector<std::string>& arguments,
                         const std::vector<std::string>& environment = {}) {
    std::vector<std::string> all{std::string(REDLOCK_EXAMPLES "/") + name};
    all.insert(all.end(), arguments.begin(), arguments.end());
    Program program(all, environment);
    EXPECT_EQ(program.wait(), 0) << program.output();
    return program.output();
  }
  // The examples have the default node timeout of 50 ms. After a longer stall, a release ends as unknown.
  static std::string run_without_timeouts(const std::string& name) {
    std::string said;
    EXPECT_TRUE(in_time(40ms, [&] {
      said = run(name, servers().urls());
      return count(said, "unknown\n") == 0;
    })) << said;
    return said;
  }
  static int count(const std::string& text, const std::string& part) {
    int found = 0;
    for (auto at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) ++found;
    return found;
  }
};

TEST_F(ExamplesTest, EveryExampleHasATest) {
  std::set<std::string> sources;
  for (const auto& file : std::filesystem::directory_iterator(REDLOCK_EXAMPLES_SOURCE))
    if (file.path().extension() == ".cpp") sources.insert(file.path().stem());
  const std::set<std::string> run_by_tests{"asio_service",   "coroutine", "cron_job", "hold",
                                           "leader",         "metrics",   "own_loop", "sell",
                                           "timed_lockable", "trace"};
  EXPECT_EQ(sources, run_by_tests) << "a new example needs a test that runs it, here or beside this one";
}

using ExamplesTimed = ExamplesTest;

TEST_F(ExamplesTimed, Hold) {
  const auto said = run_without_timeouts("hold");
  EXPECT_EQ(count(said, "step "), 10) << said;
  EXPECT_EQ(count(said, "released\n"), 1) << said;
}

TEST_F(ExamplesTimed, OwnLoop) {
  const auto said = run_without_timeouts("own_loop");
  EXPECT_EQ(count(said, "step "), 10) << said;
  EXPECT_EQ(count(said, "released\n"), 1) << said;
}

TEST_F(ExamplesTimed, Coroutine) {
  const auto said = run_without_timeouts("coroutine");
  EXPECT_EQ(count(said, "has the lock"), 3) << said;
  EXPECT_EQ(count(said, "released\n"), 3) << said;
}

TEST_F(ExamplesTest, AsioService) {
  EXPECT_EQ(count(run("asio_service", servers().urls()), "sold one\n"), 3);
}

TEST_F(ExamplesTest, TimedLockable) {
  EXPECT_EQ(run("timed_lockable", servers().urls()), "moved 10 from 1 to 2\naccount 1 is ours\n");
}

TEST_F(ExamplesTest, Readme) {
  // Development mode refuses a database that other clients have used.
  const auto said = run("readme_here", {}, {"NODE=" + servers().urls()[0] + "/9?dev=true"});
  EXPECT_EQ(count(said, "working, safe for "), 1) << said;
}

TEST_F(ExamplesTest, TheProgramsOfTheGuideToTheLibrary) {
  const auto said = run("guide_order", servers().urls());
  EXPECT_EQ(count(said, ", with the fencing token 1"), 3) << said;
  for (int i = 0; i < 5; ++i) servers()[i].command({"DEL", "redlock:fence:lock:order:4711"});
  EXPECT_EQ(run("guide_result", {}), "order 4711 is committed\nlost\n");
  EXPECT_EQ(run("guide_kinds", servers().urls()), "all three leases are ours\n");
  EXPECT_EQ(run("guide_test", {}), "it stopped after 3 rows\n");
}

// Runs the example of a sale on healthy nodes, and checks that no item is sold twice. scripts/demo runs the
// same program while nodes fail.
TEST_F(ExamplesTest, Sell) {
  const TempDirectory place;
  const std::string stock = place / "stock";
  std::ofstream(stock) << "30\n";
  std::string nodes = "REDLOCK_NODES=";
  for (const auto& url : servers().urls()) nodes += url + ",";
  nodes.pop_back();
  const std::vector<std::string> arguments{REDLOCK_EXAMPLES "/sell", stock, "20"};
  Program one(arguments, {nodes});
  Program two(arguments, {nodes});
  int sold = 0;
  for (auto* seller : {&one, &two}) {
    EXPECT_EQ(seller->wait(), 0) << seller->output();
    std::istringstream numbers(seller->output());
    int its = 0, asked = 0, failed = -1;
    numbers >> its >> asked >> failed;
    EXPECT_EQ(failed, 0) << seller->output();
    sold += its;
  }
  EXPECT_EQ(sold, 30);
}

// New users often forget the URLs of the nodes. The examples must answer with exit code 64 and one line.
TEST_F(ExamplesTest, NoExampleReportsSuccessWithoutItsLock) {
  const std::string url = "redis://nobody:wrong@127.0.0.1:" + std::to_string(servers()[0].port());
  for (const std::string name :
       {"asio_service", "coroutine", "hold", "own_loop", "timed_lockable", "guide_order", "guide_kinds"})
    EXPECT_NE(Program({REDLOCK_EXAMPLES "/" + name, url}).wait(), 0) << name;
}

TEST_F(ExamplesTest, SellFailsVisiblyWithoutItsStock) {
  const TempDirectory place;
  Program seller({REDLOCK_EXAMPLES "/sell", place / "missing", "1", "--without-lock"});
  EXPECT_EQ(seller.wait(), 74) << seller.output();
}

// Stops a process in its next sleep, which for these programs lies between two looks at the lease.
void stop_while_sleeping(Program& program) {
  ASSERT_TRUE(eventually([&] {
    program.signal(SIGSTOP);
    // The signal wakes the process, which needs a processor before it stops.
    std::string call;
    const bool has_stopped = eventually([&] {
      std::ifstream("/proc/" + std::to_string(program.pid()) + "/syscall") >> call;
      return call != "running";
    });
    const bool sleeps = has_stopped && call == std::to_string(SYS_clock_nanosleep);
    if (!sleeps) program.signal(SIGCONT);
    return sleeps;
  }));
}

// Each seller has a chance of one half to miss the pause if it relies on a stored stop token.
TEST_F(ExamplesTest, PausedHoldersDoNoFurtherWork) {
  const TempDirectory place;
  std::deque<Program> sellers;
  std::vector<std::string> stocks;
  for (int database = 1; database <= 8; ++database) {
    const std::string& stock = stocks.emplace_back(place / std::to_string(database));
    std::ofstream(stock) << "1000\n";
    const std::string nodes =
        "REDLOCK_NODES=" + servers().urls()[0] + "/" + std::to_string(database) + "?dev=true";
    stop_while_sleeping(sellers.emplace_back(
        std::vector<std::string>{REDLOCK_EXAMPLES "/sell", stock, "1000"}, std::vector{nodes}));
  }
  std::vector<std::string> arguments = servers().urls();
  arguments.insert(arguments.begin(), REDLOCK_EXAMPLES "/hold");
  Program hold(arguments);
  stop_while_sleeping(hold);

  ASSERT_TRUE(eventually([&] { return servers()[0].command({"EXISTS", "lock:stock:42"}) == "0"; }));
  for (const std::string& stock : stocks) std::ofstream(stock) << "0\n";  // other sellers have sold the rest
  for (Program& seller : sellers) {
    seller.signal(SIGCONT);
    seller.wait();
  }
  for (const std::string& stock : stocks) EXPECT_EQ(std::ifstream(stock).get(), '0');
  hold.signal(SIGCONT);
  EXPECT_EQ(hold.wait(), 76);
  EXPECT_EQ(count(hold.output(), "ours for 0 ms"), 0);
}

TEST_F(ExamplesTest, ExitWithUsageErrorWithoutNodes) {
  for (const char* name :
       {"hold", "own_loop", "coroutine", "timed_lockable", "leader", "cron_job", "trace"}) {
    Program program({std::string(REDLOCK_EXAMPLES "/") + name});
    EXPECT_EQ(program.wait(), 64) << name << ": " << program.output();
    EXPECT_EQ(program.lines().size(), 1U) << name << ": " << program.output();
  }
}

}  // namespace
}  // namespace redlock::test
