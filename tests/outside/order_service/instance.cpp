#include "instance.h"

#include <stdexcept>
#include <string_view>

#include "tests/support/five_masters.h"

namespace redlock::test {
namespace {

std::vector<std::string> arguments(const std::string& database, const std::vector<std::string>& options) {
  std::vector<std::string> all{ORDER_SERVICE, "--database", database, "--listen", "127.0.0.1:0"};
  all.insert(all.end(), options.begin(), options.end());
  return all;
}

std::string joined(const std::vector<std::string>& nodes) {
  std::string list = "REDLOCK_NODES=";
  for (const auto& url : nodes) list += url + ' ';
  return list;
}

Reply reply_of(const httplib::Result& result) {
  if (!result)
    return {.status = 0,
            .body = to_string(result.error()),
            .retry_after = {},
            .connected = result.error() != httplib::Error::Connection};
  return {
      .status = result->status, .body = result->body, .retry_after = result->get_header_value("Retry-After")};
}

}  // namespace

Instance::Instance(const std::string& database, const std::vector<std::string>& nodes,
                   const std::vector<std::string>& options)
    : program_(arguments(database, options), {joined(nodes)}) {
  // Only the service itself knows its port. So the service of another test cannot answer in its place.
  const auto is_ready = [this] {
    constexpr std::string_view kReady = "ready on 127.0.0.1:";
    for (const std::string& line : program_.lines())
      if (const auto at = line.find(kReady); at != std::string::npos)
        port_ = std::stoi(line.substr(at + kReady.size()));
    return port_ != 0 && get("/readyz").status == 200;
  };
  if (!eventually([&] { return is_ready() || program_.ended(); }) || program_.ended())
    throw std::runtime_error("the order service does not get ready:\n" + program_.output());
}

Reply Instance::get(const std::string& path) const {
  httplib::Client client("127.0.0.1", port_);
  client.set_read_timeout(60);
  return reply_of(client.Get(path));
}

Reply Instance::post(const std::string& path, const std::string& body) const {
  httplib::Client client("127.0.0.1", port_);
  client.set_read_timeout(60);
  return reply_of(client.Post(path, body, "application/json"));
}

Reply Instance::insist(const std::string& path, const std::string& body) const {
  Reply reply;
  eventually([&] {
    reply = post(path, body);
    const bool in_progress = reply.status == 409 && reply.body.find("sold out") == std::string::npos;
    return reply.status != 0 && reply.status != 429 && reply.status != 503 && !in_progress;
  });
  return reply;
}

Ended run_service(const std::vector<std::string>& arguments) {
  std::vector<std::string> all{ORDER_SERVICE};
  all.insert(all.end(), arguments.begin(), arguments.end());
  Program program(all);
  const int code = program.wait();
  return {code, program.output()};
}

std::string request(const std::string& number, const std::string& more) {
  return R"({"customer": "c7", "requestNo": ")" + number + "\"" + (more.empty() ? "" : ", ") + more + "}";
}

}  // namespace redlock::test
