#include "databases/on_demand/library.h"

#include <dlfcn.h>
#include <openssl/crypto.h>
#include <sysexits.h>

#include <cstdio>
#include <cstdlib>

namespace redlock::on_demand {

std::optional<std::string> Library::open() {
  // With RTLD_GLOBAL, the library's plug-ins find its symbols, as if the CLI had linked it.
  void* const handle = dlopen(file_, RTLD_LAZY | RTLD_GLOBAL);
  if (handle == nullptr)
    return std::string("this database needs ") + file_ + "; install the package " + package_ + " (" +
           dlerror() + ")";
  for (const auto& [function, address] : needed_) {
    *address = dlsym(handle, function);
    if (*address == nullptr)
      return std::string(file_) + " lacks the function " + function +
             "; install a newer version of the package " + package_;
  }
  // If the CLI has OpenSSL linked in, the library brings a second copy. Like ours, that must not free its
  // memory at exit, while a thread may still be connecting.
  if (void* const init = dlsym(handle, "OPENSSL_init_crypto"))
    reinterpret_cast<decltype(&OPENSSL_init_crypto)>(init)(OPENSSL_INIT_NO_ATEXIT, nullptr);
  return std::nullopt;
}

const std::optional<std::string>& Library::load() {
  std::call_once(tried_, [this] { error_ = open(); });
  return error_;
}

void Library::require() {
  if (const auto& error = load()) {
    static_cast<void>(std::fputs(("redlock: " + *error + "\n").c_str(), stderr));
    std::_Exit(EX_USAGE);
  }
}

}  // namespace redlock::on_demand
