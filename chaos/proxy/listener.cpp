#include "proxy/listener.h"

#include <arpa/inet.h>

#include <stdexcept>
#include <string>

namespace redlock::chaos {
namespace {

constexpr int kBacklog = 511;

void require(int status, const char* what) {
  if (status != 0) throw std::runtime_error(std::string(what) + ": " + uv_strerror(status));
}

}  // namespace

Listener::Listener(uv_loop_t* loop, const sockaddr_in& at, const sockaddr_in& server, Counters& counters,
                   std::mt19937_64& random)
    : server_(server), counters_(counters), random_(random) {
  require(uv_tcp_init(loop, &socket_), "socket");
  socket_.data = this;
  require(uv_tcp_bind(&socket_, reinterpret_cast<const sockaddr*>(&at), 0), "bind");
  require(uv_listen(stream(socket_), kBacklog,
                    [](uv_stream_t* socket, int status) {
                      if (status == 0) static_cast<Listener*>(socket->data)->arrived();
                    }),
          "listen");
}

std::uint16_t Listener::port() const {
  sockaddr_in at{};
  int size = sizeof at;
  require(uv_tcp_getsockname(&socket_, reinterpret_cast<sockaddr*>(&at), &size), "getsockname");
  return ntohs(at.sin_port);
}

void Listener::arrived() {
  Connection* const connection = Connection::accept(stream(socket_), *this, server_);
  if (connection == nullptr) return;
  connections_.insert(connection);
  if (!refusing_) return;
  ++counters_.refused;
  connection->reset();
}

void Listener::conditions_changed() {
  each_connection([](Connection& connection) { connection.conditions_changed(); });
}

void Listener::reset_all() {
  each_connection([](Connection& connection) { connection.reset(); });
}

void Listener::leave_clients() {
  each_connection([](Connection& connection) { connection.leave_client(); });
}

void Listener::heal(const std::array<Conditions, 2>& usual) {
  conditions_ = usual;
  refusing_ = false;
  each_connection([](Connection& connection) {
    if (connection.has_gap())
      connection.reset();
    else
      connection.conditions_changed();
  });
}

}  // namespace redlock::chaos
