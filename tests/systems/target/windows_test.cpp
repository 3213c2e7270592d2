// What only Windows needs: a precise timer, wide paths, and its certificate store.
#include <gtest/gtest.h>
#include <openssl/pem.h>
#include <uv.h>
// After windows.h, which uv.h includes.
#include <wincrypt.h>

#include <atomic>
#include <fstream>
#include <stop_token>
#include <thread>

#include "lock/net/loop/wake_timer.h"
#include "lock/os/clocks.h"
#include "lock/os/files.h"
#include "tests/support/certificates.h"
#include "tests/support/five_masters.h"

namespace redlock::test {
namespace {

// Each cancellation does this. It can hang without the definition in cmake/cross/windows.cmake.
TEST(Windows, ARunningStopCallbackCanBeDestroyed) {
  std::atomic<std::stop_source*> next = nullptr;
  const std::jthread canceller([&](const std::stop_token& over) {
    for (; !over.stop_requested(); std::this_thread::yield())
      if (const auto* source = next.exchange(nullptr)) std::stop_source(*source).request_stop();
  });
  for (int round = 0; round < 30'000; ++round) {
    const int steps = 1 + round * 37 % 5000;
    std::atomic<int> done = 0;
    std::stop_source source;
    {
      const std::stop_callback work(source.get_token(), [&] {
        while (done < steps) ++done;
      });
      next = &source;
      while (done == 0) std::this_thread::yield();
    }
    ASSERT_EQ(done, steps);
  }
}

// Wine's timers have no tick. So the test stops libuv's, which stands for one that is late.
TEST(Windows, TheClientIsWokenAlthoughLibuvsTimerIsLate) {  // L4
  uv_loop_t loop{};
  uv_loop_init(&loop);
  net::Lifetime lifetime;
  const core::Instant due = os::read_clocks() + 20ms;
  std::optional<core::Instant> woken;
  net::WakeTimer timer(&loop, lifetime, [&] { woken = os::read_clocks(); });
  timer.set(due);
  uv_idle_t keeps_alive{};
  uv_idle_init(&loop, &keeps_alive);
  uv_idle_start(&keeps_alive, [](uv_idle_t*) {});
  const auto stop_timer = [](uv_handle_t* handle, void*) {
    if (handle->type != UV_TIMER) return;
    uv_timer_start(
        reinterpret_cast<uv_timer_t*>(handle), [](uv_timer_t*) {}, 3'600'000, 0);
  };
  EXPECT_TRUE(eventually([&] {
    uv_walk(&loop, stop_timer, nullptr);
    uv_run(&loop, UV_RUN_NOWAIT);
    return woken.has_value();
  }));
  EXPECT_TRUE(woken && core::passed(due, *woken));
  timer.close();
  uv_close(reinterpret_cast<uv_handle_t*>(&keeps_alive), nullptr);
  uv_run(&loop, UV_RUN_DEFAULT);
  EXPECT_EQ(uv_loop_close(&loop), 0);
}

class WindowsTls : public testing::Test {
 protected:
  WindowsTls() {
    for (const char* variable : {"SSL_CERT_FILE", "SSL_CERT_DIR"}) uv_os_unsetenv(variable);
  }
  std::optional<ErrorCode> error_with(ClientOptions options) const {
    options.nodes = {"rediss://localhost:" + std::to_string(port_)};
    options.guard.enabled = false;
    auto locks = LockManager::create(options);
    if (!locks) return locks.error().code;
    const auto lease = locks->try_acquire("a");
    return lease ? std::nullopt : std::optional(lease.error().code);
  }
  // Adds the CA to the store, which asks no question under Wine.
  PCCERT_CONTEXT install_ca(HCERTSTORE store) const {
    const std::unique_ptr<BIO, decltype(&BIO_free)> file(BIO_new_file(ca_.file().c_str(), "r"), &BIO_free);
    unsigned char* der = nullptr;
    long size = 0;
    PEM_bytes_read_bio(&der, &size, nullptr, PEM_STRING_X509, file.get(), nullptr, nullptr);
    PCCERT_CONTEXT added = nullptr;
    CertAddEncodedCertificateToStore(store, X509_ASN_ENCODING, der, static_cast<DWORD>(size),
                                     CERT_STORE_ADD_ALWAYS, &added);
    OPENSSL_free(der);
    return added;
  }

  TempDirectory files_;
  CertificateAuthority ca_{"the authority", files_ / "ca.crt"};
  KeyPair pair_ = ca_.issue(files_ / "server", "DNS:localhost");
  std::uint16_t port_ = free_port();
  RedisServer server_{
      volatile_server({"tls-port " + std::to_string(port_), "tls-cert-file " + pair_.certificate_file,
                       "tls-key-file " + pair_.key_file, "tls-auth-clients no"},
                      "s3cret")};
};

TEST_F(WindowsTls, PathsAndEnvironmentVariablesAreUtf8) {
  const std::string ca = files_ / "Zertifikat-\u00e4\u8a3c.crt";
  const std::string password = files_ / "\u043f\u0430\u0440\u043e\u043b\u044c";
  std::filesystem::copy_file(ca_.file(), std::u8string(ca.begin(), ca.end()));
  std::ofstream(std::filesystem::path(std::u8string(password.begin(), password.end()))) << "s3cret\n";
  EXPECT_EQ(error_with({.password_file = password, .tls = {.ca_file = ca}}), std::nullopt);
  uv_os_setenv("SSL_CERT_FILE", ca.c_str());
  EXPECT_EQ(error_with({.password_file = password}), std::nullopt);
}

TEST_F(WindowsTls, TheSystemsStoreIsTrusted) {
  EXPECT_EQ(error_with({.password = "s3cret"}), ErrorCode::no_quorum);
  HCERTSTORE store =
      CertOpenStore(CERT_STORE_PROV_SYSTEM_REGISTRY_W, 0, 0, CERT_SYSTEM_STORE_LOCAL_MACHINE, L"Root");
  const PCCERT_CONTEXT added = install_ca(store);
  ASSERT_NE(added, nullptr);
  CertControlStore(store, 0, CERT_STORE_CTRL_COMMIT, nullptr);
  EXPECT_EQ(error_with({.password = "s3cret"}), std::nullopt);
  CertDeleteCertificateFromStore(added);
  CertCloseStore(store, 0);
}

}  // namespace
}  // namespace redlock::test
