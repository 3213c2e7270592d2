// The node of `redlock agent --dev`: an SQLite file that is deleted at the end.
#pragma once

#include <filesystem>
#include <string>
#include <utility>

#include "redlock/options.h"
#include "redlock/result.h"

namespace redlock::cli {

class OwnNode {
 public:
  // Makes the file, and makes it the only node in `client`. The error is one line.
  static expected<OwnNode, std::string> make(ClientOptions& client);
  OwnNode(OwnNode&& other) noexcept : folder_(std::exchange(other.folder_, {})) {}
  OwnNode& operator=(OwnNode&&) = delete;
  ~OwnNode();

 private:
  explicit OwnNode(std::filesystem::path folder) : folder_(std::move(folder)) {}
  std::filesystem::path folder_;
};

}  // namespace redlock::cli
