// Keeps the static binary from loading shared libraries. Those of the host need the host's C library, and a
// second C library in the process can crash it.
#include <nss.h>

// nsswitch.conf may name modules such as `resolve` or `myhostname`. These two sources are built into glibc.
[[gnu::constructor]] static void use_built_in_resolvers() {
  __nss_configure_lookup("hosts", "files dns");
}

// OpenSSL would load the providers and engines that the host's openssl.cnf names.
extern "C" void* __wrap_dlopen(const char* /*file*/, int /*flags*/) {
  return nullptr;
}
