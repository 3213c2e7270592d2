// Replaces library.cpp and the forwarding functions in the static binary, which contains SQLite and cannot
// load shared libraries.
#include "databases/on_demand/library.h"

namespace redlock::on_demand {

const std::optional<std::string>& Library::load() {
  std::call_once(tried_, [this] {
    if (this == &libsqlite3()) return;
    error_ = std::string("this database needs ") + file_ +
             ", which the static binary cannot load; download redlock-VERSION-linux-ARCH.tar.gz (without "
             "-static) or redlock's Debian package instead, and install " +
             package_;
  });
  return error_;
}

}  // namespace redlock::on_demand
