// The HTTP server for health checks and metrics. Each has its own thread, and limits the number, size and
// time of requests. So no client of it can delay a lock, or use up the process's descriptors.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <thread>

#include "cli/health/http.h"
#include "cli/system/descriptor.h"
#include "cli/system/listen.h"
#include "redlock/result.h"

namespace redlock::cli {

class HttpServer {
 public:
  // Runs on the server's thread, so other requests to this server wait for it.
  using Handler = std::function<http::Response(const http::Request&)>;

  // Sets the port of `address` if it was 0. The error names `option` as the way to choose another address.
  static expected<std::unique_ptr<HttpServer>, std::string> start(ListenAddress& address,
                                                                  std::string_view option, Handler handler);
  HttpServer(const HttpServer&) = delete;
  HttpServer& operator=(const HttpServer&) = delete;
  ~HttpServer();

  [[nodiscard]] int descriptor() const { return listener_.number(); }

 private:
  HttpServer(Descriptor listener, Handler handler);
  void serve() const;

  const Descriptor listener_;
  const Descriptor end_;  // becomes readable when the thread is to end
  const Handler handler_;
  std::thread thread_;
};

}  // namespace redlock::cli
