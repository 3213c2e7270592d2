#include "support/mariadb.h"

#include <pwd.h>
#include <unistd.h>

#include <filesystem>
#include <stdexcept>
#include <utility>

#include "support/five_masters.h"
#include "support/redis_server.h"

namespace redlock::test {
namespace {

std::string run_client(const std::string& directory, const std::string& database, const std::string& sql) {
  Program client({"/usr/bin/mariadb", "--no-defaults", "--socket=" + directory + "/socket", "--user=root",
                  "--batch", "--skip-column-names", "--execute=" + sql, database});
  client.wait();
  return client.output();
}

// As root, the server must be told to run as root.
std::string run_as() {
  const passwd* user = ::getpwuid(::getuid());
  if (user == nullptr) throw std::runtime_error("this user has no name");
  return std::string("--user=") + user->pw_name;
}

}  // namespace

Mariadb::Mariadb(std::vector<std::string> settings) : settings_(std::move(settings)), port_(free_port()) {
  std::string made = "/tmp/redlock-mariadb-XXXXXX";
  if (::mkdtemp(made.data()) == nullptr) throw std::runtime_error("no directory for MariaDB");
  directory_ = made;
  // A server that starts deletes the temporary tables of others from a common folder, so each has its own.
  Program install({"/usr/bin/mariadb-install-db", "--no-defaults", "--datadir=" + directory_ + "/data",
                   "--tmpdir=" + directory_, run_as(), "--skip-test-db",
                   "--auth-root-authentication-method=normal"});
  if (install.wait() != 0) throw std::runtime_error("mariadb-install-db failed: " + install.output());
  start();
  run_client(directory_, "mysql",
             "CREATE DATABASE test; CREATE USER tester@'127.0.0.1' IDENTIFIED BY '" + std::string(kPassword) +
                 "'; GRANT ALL ON test.* TO tester@'127.0.0.1'");
}

void Mariadb::start() {
  std::vector<std::string> words{"/usr/sbin/mariadbd",
                                 "--no-defaults",
                                 "--datadir=" + directory_ + "/data",
                                 "--tmpdir=" + directory_,
                                 run_as(),
                                 "--socket=" + directory_ + "/socket",
                                 "--bind-address=127.0.0.1",
                                 "--port=" + std::to_string(port_),
                                 "--skip-name-resolve",
                                 "--innodb-flush-log-at-trx-commit=0",
                                 "--innodb-buffer-pool-size=8M"};
  words.insert(words.end(), settings_.begin(), settings_.end());
  server_ = std::make_unique<Program>(words);
  const auto answers = [&] { return run_client(directory_, "mysql", "SELECT 'yes'") == "yes\n"; };
  if (!eventually(answers)) throw std::runtime_error("MariaDB does not answer: " + server_->output());
}

void Mariadb::kill() {
  server_.reset();
}

Mariadb::~Mariadb() {
  server_.reset();
  std::error_code ignored;
  std::filesystem::remove_all(directory_, ignored);
}

std::string Mariadb::run(const std::string& sql) const {
  return run_client(directory_, "test", sql);
}

}  // namespace redlock::test
