// Another program may take a free port before the server does. So a server that does not start is tried on
// another port.
#include "tests/support/redis_server.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <hiredis/hiredis.h>
#include <netinet/in.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <random>
#include <sstream>
#include <stdexcept>
#include <thread>
#include <utility>

namespace redlock::test {
namespace {

using std::chrono::steady_clock;

constexpr std::chrono::seconds kStartLimit{30};
constexpr std::chrono::milliseconds kPoll{5};

[[noreturn]] void exec_server(const char* configuration, const char* log, pid_t parent,
                              const char* clock_shim, const char* clock_file, bool sentinel) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) _exit(127);  // the parent ended before prctl
  const int out = open(log, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  dup2(out, STDOUT_FILENO);
  dup2(out, STDERR_FILENO);
  if (*clock_shim != '\0') {
    setenv("LD_PRELOAD", clock_shim, 1);
    setenv("REDLOCK_CLOCK_FILE", clock_file, 1);
  }
  // Start redis-server with --sentinel, and not redis-sentinel: on some systems that program is no Sentinel.
  execlp("redis-server", "redis-server", configuration, sentinel ? "--sentinel" : static_cast<char*>(nullptr),
         static_cast<char*>(nullptr));
  _exit(127);
}

// Redis 8.12 starts a cluster member without TLS only with this setting, which other servers reject.
std::string for_open_cluster_bus() {
  const std::string name = "cluster-bus-port-protected-mode";
  const std::string search = "grep -l " + name + " \"$(command -v redis-server)\"";
  const std::unique_ptr<FILE, int (*)(FILE*)> out(popen(search.c_str(), "r"), &pclose);
  return out && std::fgetc(out.get()) != EOF ? "\n" + name + " no" : "";
}

// An older server does not start if it does not know a setting. So this function removes
// enable-protected-configs and, before Redis 6.2, permissions for channels. It replaces the permission for
// ACL DRYRUN by one for ACL GETUSER. See docs/operate/acl.md.
std::string for_this_server(const std::string& line) {
  if (line == "cluster-enabled yes") return line + for_open_cluster_bus();
  if (!server_is_before(7, 0)) return line;
  if (line.starts_with("enable-protected-configs")) return {};
  if (!line.starts_with("user ")) return line;
  std::istringstream words(line);
  std::string kept;
  for (std::string word; words >> word;) {
    if (server_is_before(6, 2) && (word == "resetchannels" || word[0] == '&')) continue;
    kept += (word == "+acl|dryrun" ? "+acl|getuser" : word) + " ";
  }
  return kept;
}

std::string shown(const redisReply* reply) {
  switch (reply->type) {
    case REDIS_REPLY_INTEGER:
      return std::to_string(reply->integer);
    case REDIS_REPLY_NIL:
      return "(nil)";
    case REDIS_REPLY_ARRAY: {
      std::string lines;
      for (std::size_t i = 0; i < reply->elements; ++i) lines += shown(reply->element[i]) + "\n";
      return lines;
    }
    default:
      return {reply->str, static_cast<std::size_t>(reply->len)};
  }
}

// Blocks SIGPIPE, which hiredis raises if it writes to a server that has closed the connection. The signal is
// blocked only in this thread, and only during one command: a SIGPIPE caused by the library must still end
// the test.
class WithoutSigpipe {
 public:
  WithoutSigpipe() {
    sigemptyset(&pipe_);
    sigaddset(&pipe_, SIGPIPE);
    pthread_sigmask(SIG_BLOCK, &pipe_, &former_);
  }
  ~WithoutSigpipe() {
    const timespec at_once{0, 0};
    while (sigtimedwait(&pipe_, nullptr, &at_once) < 0 && errno == EINTR) {
    }
    pthread_sigmask(SIG_SETMASK, &former_, nullptr);
  }
  WithoutSigpipe(const WithoutSigpipe&) = delete;
  WithoutSigpipe& operator=(const WithoutSigpipe&) = delete;

 private:
  sigset_t pipe_{};
  sigset_t former_{};
};

using Connection = std::unique_ptr<redisContext, decltype(&redisFree)>;

std::string ask(redisContext* context, const std::vector<std::string>& words) {
  std::vector<const char*> texts;
  std::vector<std::size_t> sizes;
  for (const auto& word : words) {
    texts.push_back(word.data());
    sizes.push_back(word.size());
  }
  const WithoutSigpipe without_sigpipe;
  auto* reply = static_cast<redisReply*>(
      redisCommandArgv(context, static_cast<int>(words.size()), texts.data(), sizes.data()));
  if (reply == nullptr) throw std::runtime_error(std::string("redis-server: ") + context->errstr);
  std::string text = shown(reply);
  freeReplyObject(reply);
  return text;
}

// Reserves the port among all tests on this machine, until this process ends. The reservation is the name of
// an abstract unix socket, as in scripts/shared/ports.py.
bool reserve(std::uint16_t port) {
  const std::string name = "redlock-test-port-" + std::to_string(port);
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  name.copy(&address.sun_path[1], name.size());
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + name.size());
  const int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (bind(fd, reinterpret_cast<sockaddr*>(&address), size) == 0) return true;
  close(fd);
  return false;
}

}  // namespace

bool server_is_before(int major, int minor) {
  static const auto version = [] {
    std::pair<int, int> found;
    const std::unique_ptr<FILE, int (*)(FILE*)> out(popen("redis-server --version", "r"), &pclose);
    if (!out || std::fscanf(out.get(), "%*s server v=%d.%d", &found.first, &found.second) != 2)
      throw std::runtime_error("redis-server does not tell its version");
    return found;
  }();
  return version < std::pair(major, minor);
}

void RedisServer::step_clock(std::chrono::microseconds offset) const {
  write_clock(0, offset);
}

void RedisServer::stop_clock(std::chrono::microseconds at) const {
  write_clock(2, at);
}

// shim/clock_shim.cpp describes the fields.
void RedisServer::write_clock(int field, std::chrono::microseconds value) const {
  const std::int64_t micros = value.count();
  const int fd = open((directory_ + "/clock").c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  const bool written = pwrite(fd, &micros, sizeof micros, field * off_t{sizeof micros}) == sizeof micros;
  close(fd);
  if (!written) throw std::runtime_error("the clock's file cannot be written");
}

// Takes a port below the range from which the kernel chooses ports for outgoing connections. So no such
// connection takes the port of a server that restarts. The order is random, so that tests do not get ports
// that were just in use.
std::uint16_t free_port() {
  std::random_device random;
  std::uniform_int_distribution<std::uint16_t> ports(12000, 31999);
  for (int attempt = 0; attempt < 1000; ++attempt) {
    const std::uint16_t port = ports(random);
    if (!reserve(port)) continue;
    const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    address.sin_port = htons(port);
    const bool is_free = bind(fd, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0;
    close(fd);
    if (is_free) return port;
  }
  throw std::runtime_error("no free port");
}

RedisServer::RedisServer(RedisOptions options) : options_(std::move(options)) {
  std::string pattern = (std::filesystem::temp_directory_path() / "redlock-test-XXXXXX").string();
  if (mkdtemp(pattern.data()) == nullptr) throw std::runtime_error("no temporary directory");
  directory_ = pattern;
  // A cluster node also needs the port 10 000 above its own. That port is often taken or invalid, so try
  // several.
  for (int attempt = 0; attempt < 20 && pid_ < 0; ++attempt) {
    port_ = free_port();
    try_start();
  }
  if (pid_ < 0) throw std::runtime_error("redis-server does not start, see " + directory_ + "/log");
}

RedisServer::~RedisServer() {
  if (running()) kill();
  std::error_code ignored;
  std::filesystem::remove_all(directory_, ignored);
}

void RedisServer::write_configuration() const {
  std::ofstream out(directory_ + "/conf", std::ios::trunc);
  out << "port " << port_ << "\nbind 127.0.0.1\nunixsocket " << directory_ << "/socket\ndir " << directory_
      << "\ndaemonize no\n";
  if (!options_.sentinel) out << "save \"\"\n";
  if (options_.durable && !options_.sentinel) out << "appendonly yes\nappendfsync always\n";
  if (!options_.password.empty()) out << "requirepass " << options_.password << "\n";
  for (const auto& line : options_.settings) out << for_this_server(line) << "\n";
}

bool RedisServer::try_start() {
  write_configuration();
  const std::string configuration = directory_ + "/conf";
  const std::string log = directory_ + "/log";
  const pid_t parent = getpid();
  const auto clock_file = directory_ + "/clock";
  if (!options_.clock_shim.empty() && !std::filesystem::exists(clock_file))
    step_clock(std::chrono::microseconds{0});
  pid_ = fork();
  if (pid_ < 0) throw std::runtime_error("fork failed");
  if (pid_ == 0)
    exec_server(configuration.c_str(), log.c_str(), parent, options_.clock_shim.c_str(), clock_file.c_str(),
                options_.sentinel);
  const auto limit = steady_clock::now() + kStartLimit;
  while (steady_clock::now() < limit) {
    if (waitpid(pid_, nullptr, WNOHANG) == pid_) {
      pid_ = -1;
      return false;
    }
    if (answers()) return true;
    std::this_thread::sleep_for(kPoll);
  }
  kill();
  return false;
}

bool RedisServer::answers() const {
  // Asks on the unix socket, in a directory that only this server uses. On the port, a server of another test
  // might answer.
  const Connection context(redisConnectUnixWithTimeout((directory_ + "/socket").c_str(), {1, 0}), &redisFree);
  if (!context || context->err != 0) return false;
  redisSetTimeout(context.get(), {1, 0});
  try {
    if (!options_.password.empty()) ask(context.get(), {"AUTH", options_.password});
    return ask(context.get(), {"PING"}) == "PONG";
  } catch (const std::runtime_error&) {
    return false;
  }
}

void RedisServer::start() {
  if (running()) return;
  // The server must get its old port back. Another test may use that port for a moment, so try several times.
  for (int attempt = 0; attempt < 20 && !try_start(); ++attempt) std::this_thread::sleep_for(10 * kPoll);
  if (!running()) throw std::runtime_error("redis-server does not start again, see " + directory_ + "/log");
}

void RedisServer::hang() {
  ::kill(pid_, SIGSTOP);
  // After SIGSTOP, the server may run for another moment. Wait until it has stopped, so that it does not
  // answer the test's next request.
  int status = 0;
  waitpid(pid_, &status, WUNTRACED);
}

void RedisServer::resume() {
  ::kill(pid_, SIGCONT);
}

void RedisServer::reap() {
  while (waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
  }
  pid_ = -1;
}

void RedisServer::kill() {
  if (!running()) return;
  ::kill(pid_, SIGKILL);
  reap();
}

void RedisServer::shutdown() {
  if (!running()) return;
  ::kill(pid_, SIGCONT);
  ::kill(pid_, SIGTERM);
  reap();
}

std::string RedisServer::command(const std::vector<std::string>& words) const {
  const Connection context(redisConnectUnixWithTimeout((directory_ + "/socket").c_str(), {10, 0}),
                           &redisFree);
  if (!context || context->err != 0) throw std::runtime_error("redis-server cannot be reached");
  redisSetTimeout(context.get(), {10, 0});
  if (!options_.password.empty()) ask(context.get(), {"AUTH", options_.password});
  return ask(context.get(), words);
}

}  // namespace redlock::test
