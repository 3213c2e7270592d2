// A shop that never sells more than it has, in any number of instances. Start reading in shop.cpp.
#include <signal.h>
#include <unistd.h>

#include <cstdlib>
#include <iostream>
#include <memory>
#include <stdexcept>
#include <thread>

#include "database/connections.h"
#include "lock_log.h"
#include "options.h"
#include "redlock/lock_manager.h"
#include "redlock/node_url.h"
#include "routes.h"
#include "tables.h"

namespace {

using namespace std::chrono_literals;

// New threads inherit the blocked signals, so only sigwait() in serve() gets them.
sigset_t block_shutdown_signals() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGINT);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  return signals;
}

redlock::ClientOptions lock_options(std::shared_ptr<redlock::Observer> observer) {
  const char* nodes = std::getenv("REDLOCK_NODES");
  redlock::ClientOptions options;
  options.nodes = redlock::split_node_urls(nodes == nullptr ? "" : nodes);
  options.log = [](redlock::LogLevel, std::string_view line) { shop::log(std::string(line)); };
  options.log_level = redlock::LogLevel::warning;
  options.observer = std::move(observer);
  return options;
}

// Tries several times, since the database may just be starting. Besides, PostgreSQL refuses to create a table
// that another instance creates at that moment.
void create_tables(shop::Connections& database) {
  for (int attempt = 1;; ++attempt) {
    try {
      return database.use(shop::create_tables);
    } catch (const std::runtime_error&) {
      if (attempt == 5) throw;
      std::this_thread::sleep_for(200ms);
    }
  }
}

int serve(const shop::Options& options, shop::Connections& database) {
  const sigset_t signals = block_shutdown_signals();
  const shop::Metrics metrics;
  const auto nodes = std::make_shared<shop::LockLog>(metrics.observer());
  auto for_sales = lock_options(nodes);
  for_sales.strict_order = options.strict_order;
  auto locks = redlock::LockManager::create(for_sales);
  if (!locks) throw std::invalid_argument(locks.error().message());

  shop::Switches switches(database, options.with, options.demo);
  shop::Shop shop(*locks, database, switches, options.pause, options.wait);
  shop::Server server;
  const auto for_admin = lock_options(nullptr);
  shop::add_routes(server, {shop, database, switches, *nodes, metrics, for_admin});
  const int port = server.listen(options.host, options.port);
  if (port == 0)
    throw std::runtime_error("cannot listen on " + options.host + ':' + std::to_string(options.port));
  shop::log("ready on " + options.host + ':' + std::to_string(port));

  std::jthread serving([&] {
    server.run();
    ::kill(::getpid(), SIGTERM);  // if the server ends by itself, so does the program
  });
  int signal = 0;
  sigwait(&signals, &signal);
  shop::log("ending; requests that have begun get their answers");
  server.drain();
  return 0;
}

}  // namespace

int main(int argc, char** argv) {
  try {
    const shop::Options options = shop::options(argc, argv);
    if (options.help) {
      std::cout << shop::kUsage;
      return 0;
    }
    shop::Connections database(options.database);
    create_tables(database);
    if (!options.init) return serve(options, database);
    database.use([&](shop::Database& connection) { shop::open_shop(connection, options.stock); });
    return 0;
  } catch (const std::invalid_argument& error) {
    std::cerr << "order_service: " << error.what() << "; see order_service --help\n";
    return 64;
  } catch (const std::exception& error) {
    std::cerr << "order_service: " << error.what() << '\n';
    return 69;
  }
}
