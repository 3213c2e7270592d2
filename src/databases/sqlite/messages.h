// Messages between connections to the same SQLite file. SQLite itself sends none, so they go through Unix
// sockets with abstract names: no file is left behind if a process dies.
//
// A message may get lost, and anybody on this machine may send one. Processes in another network namespace,
// as in most containers, do not receive it even if they use the same file. So a message is only a hint to
// read the file now, and a waiting client must also poll.
//
// A forked child has copies of its parent's sockets, but never reads from them. While it lives, their names
// stay in use. A name contains the random id of a client, so this affects only the parent, if it opens a new
// connection.
#pragma once

#include <uv.h>

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace redlock::sqlite {

// Sends each payload to its channel, without waiting for anybody. `file` identifies the database. `messages`
// is a JSON array of [channel, payload], as databases/sql/driver/driver.h specifies it.
void send_messages(const std::string& file, std::string_view messages);

// Receives the messages of one channel. Lives on the loop's thread.
class Inbox {
 public:
  using Heard = std::function<void(std::string_view channel, std::string_view payload)>;

  Inbox(std::string channel, Heard heard) : channel_(std::move(channel)), heard_(std::move(heard)) {}
  Inbox(const Inbox&) = delete;
  Inbox& operator=(const Inbox&) = delete;

  // Returns false if the channel is in use, or the system allows no such socket.
  bool open(uv_loop_t* loop, const std::string& file);
  // Call this once if open() returned true. The name is free at once. The object must exist until `closed` is
  // called.
  void close(std::function<void()> closed);

 private:
  void receive();
  bool is_too_many();

  const std::string channel_;
  const Heard heard_;
  std::function<void()> closed_;
  uv_poll_t poll_{};
  int socket_ = -1;
  bool open_ = false;
  std::uint64_t second_ = 0;  // in which `count_` messages came
  int count_ = 0;
};

}  // namespace redlock::sqlite
