#include "tests/support/databases/mariadb.h"

#include <pwd.h>
#include <unistd.h>

#include <filesystem>
#include <stdexcept>
#include <utility>

#include "tests/support/five_masters.h"
#include "tests/support/redis_server.h"

namespace redlock::test {
namespace {

std::string run_client(const std::string& directory, const std::string& database, const std::string& sql) {
  const char* program = std::filesystem::exists("/usr/bin/mariadb") ? "/usr/bin/mariadb" : "/usr/bin/mysql";
  // Without --host, the client would prefer MYSQL_HOST to the socket.
  Program client({program, "--no-defaults", "--host=localhost", "--protocol=socket",
                  "--socket=" + directory + "/socket", "--user=root", "--batch", "--skip-column-names",
                  "--execute=" + sql, database});
  client.wait();
  return client.output();
}

// As root, the server must be told to run as root.
std::string run_as() {
  const passwd* user = ::getpwuid(::getuid());
  if (user == nullptr) throw std::runtime_error("this user has no name");
  return std::string("--user=") + user->pw_name;
}

std::string server_programs() {
  const std::string programs = directory_on_path({"mariadbd", "mysqld"});
  return programs.empty() ? "/usr/sbin" : programs;
}

// What MySQL would otherwise do takes seconds and much memory, or the port 33060.
const std::vector<std::string> kSmallMysql{
    "--innodb-redo-log-capacity=8M", "--innodb-doublewrite=0",      "--loose-mysqlx=0", "--skip-log-bin",
    "--performance-schema=0",        "--innodb-flush-method=nosync"};

std::vector<std::string> installation(const std::string& directory) {
  const std::string programs = server_programs();
  // A server that starts deletes the temporary tables of others from a common directory, so each has its own.
  std::vector<std::string> arguments{"", "--no-defaults", "--datadir=" + directory + "/data",
                                     "--tmpdir=" + directory, run_as()};
  if (Mariadb::is_mysql()) {
    arguments.front() = programs + "/mysqld";
    arguments.emplace_back("--initialize-insecure");
    arguments.insert(arguments.end(), kSmallMysql.begin(), kSmallMysql.end());
    return arguments;
  }
  const std::string base = std::filesystem::canonical(programs).parent_path();
  arguments.front() = base + "/bin/mariadb-install-db";
  // Without --rpm, it changes the owner of the installed server's auth_pam_tool_dir.
  arguments.insert(arguments.end(), {"--basedir=" + base, "--rpm", "--skip-test-db",
                                     "--auth-root-authentication-method=normal"});
  return arguments;
}

}  // namespace

bool Mariadb::is_mysql() {
  return !std::filesystem::exists(server_programs() + "/mariadbd");
}

Mariadb::Mariadb(std::vector<std::string> settings) : settings_(std::move(settings)), port_(free_port()) {
  std::string made = "/tmp/redlock-mariadb-XXXXXX";
  if (::mkdtemp(made.data()) == nullptr) throw std::runtime_error("no directory for MariaDB");
  directory_ = made;
  Program install(installation(directory_));
  if (install.wait() != 0) throw std::runtime_error("the database was not installed: " + install.output());
  start();
  run_client(directory_, "mysql",
             "CREATE DATABASE test; CREATE USER tester@'127.0.0.1' IDENTIFIED BY '" + std::string(kPassword) +
                 "'; GRANT ALL ON test.* TO tester@'127.0.0.1'");
}

void Mariadb::start() {
  std::vector<std::string> arguments{server_programs() + (is_mysql() ? "/mysqld" : "/mariadbd"),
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
  if (is_mysql()) {
    arguments.insert(arguments.end(), kSmallMysql.begin(), kSmallMysql.end());
  } else {
    // Since 11.4, each start would spend seconds generating an RSA key. `--ssl-cert` enables TLS again.
    arguments.emplace_back("--skip-ssl");
  }
  arguments.insert(arguments.end(), settings_.begin(), settings_.end());
  std::filesystem::remove(directory_ + "/socket");
  server_ = std::make_unique<Program>(arguments);
  const auto answers = [&] {
    return std::filesystem::exists(directory_ + "/socket") &&  // polling with the client would take a core
           run_client(directory_, "mysql", "SELECT 'yes'") == "yes\n";
  };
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
