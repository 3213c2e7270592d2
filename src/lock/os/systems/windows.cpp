// What differs from Linux on Windows. Texts are UTF-8 everywhere else, so only this file calls the wide
// functions.
#include "lock/os/system.h"
// windows.h must come before these.
#include <io.h>
#include <share.h>
#include <tlhelp32.h>
#include <wincrypt.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <system_error>
#include <utility>

#include "lock/os/clocks.h"
#include "lock/os/descriptors.h"
#include "lock/os/files.h"
#include "lock/os/loopback.h"
#include "lock/os/process.h"
#include "lock/os/thread.h"

namespace redlock::os {
namespace {

// MinGW's headers lack these.
constexpr DWORD kHighResolutionTimer = 2;
constexpr int kTcpKeepIdle = 3;
constexpr int kTcpMaxRetransmitTime = 5;
constexpr int kTcpKeepInterval = 17;

// SIO_TCP_INITIAL_RTO and its TCP_INITIAL_RTO_PARAMETERS, a type that uv.h can hide.
constexpr DWORD kTcpInitialRto = _WSAIOW(IOC_VENDOR, 17);
struct InitialRto {
  USHORT round_trip_ms;
  UCHAR max_syn_retransmissions;
};
constexpr USHORT kUnspecifiedRoundTrip = 0xFFFF;
constexpr UCHAR kNoSynRetransmissions = 0xFE;  // since Windows 10 1709

// Windows accepts all of a send() while its buffer has any room, which would defeat the limit on unsent
// bytes.
constexpr std::size_t kMaxTransfer = 256U << 10U;

// Invalid bytes become U+FFFD.
std::wstring wide(std::string_view text) {
  std::wstring units(text.size(), L'\0');
  const int size = static_cast<int>(text.size());
  units.resize(
      static_cast<std::size_t>(::MultiByteToWideChar(CP_UTF8, 0, text.data(), size, units.data(), size)));
  return units;
}

// For functions that the headers do not declare, or that older systems lack. Returns null if there is none.
template <class Function>
Function* system_function(const wchar_t* library, const char* name) {
  return reinterpret_cast<Function*>(
      reinterpret_cast<void*>(::GetProcAddress(::GetModuleHandleW(library), name)));
}

HMODULE module_of(const void* address, DWORD flag) {
  HMODULE module = nullptr;
  ::GetModuleHandleExW(GET_MODULE_HANDLE_EX_FLAG_FROM_ADDRESS | flag, static_cast<LPCWSTR>(address), &module);
  return module;
}

// The loader starts threads in every process, which begin in ntdll.
bool is_system_thread(DWORD id) {
  constexpr int kStartAddress = 9;  // ThreadQuerySetWin32StartAddress
  auto* const query = system_function<LONG WINAPI(HANDLE, int, void*, ULONG, ULONG*)>(
      L"ntdll.dll", "NtQueryInformationThread");
  HANDLE thread = query != nullptr ? ::OpenThread(THREAD_QUERY_INFORMATION, FALSE, id) : nullptr;
  if (thread == nullptr) return false;
  void* start = nullptr;
  query(thread, kStartAddress, &start, sizeof start, nullptr);
  ::CloseHandle(thread);
  return start != nullptr &&
         module_of(start, GET_MODULE_HANDLE_EX_FLAG_UNCHANGED_REFCOUNT) == ::GetModuleHandleW(L"ntdll.dll");
}

// The store may restrict a CA to other purposes, such as code signing, without changing its certificate.
bool vouches_for_servers(PCCERT_CONTEXT certificate) {
  DWORD size = 0;
  if (::CertGetEnhancedKeyUsage(certificate, 0, nullptr, &size) == FALSE) return false;
  std::vector<CERT_ENHKEY_USAGE> memory(size / sizeof(CERT_ENHKEY_USAGE) + 1);
  if (::CertGetEnhancedKeyUsage(certificate, 0, memory.data(), &size) == FALSE) return false;
  const std::span purposes(memory[0].rgpszUsageIdentifier, memory[0].cUsageIdentifier);
  if (purposes.empty()) return ::GetLastError() == static_cast<DWORD>(CRYPT_E_NOT_FOUND);  // no restriction
  return std::ranges::count(purposes, std::string_view(szOID_PKIX_KP_SERVER_AUTH)) > 0;
}

bool is_loopback(const sockaddr_storage& address) {
  if (address.ss_family == AF_INET6)
    return IN6_IS_ADDR_LOOPBACK(&reinterpret_cast<const sockaddr_in6*>(&address)->sin6_addr) != 0;
  return address.ss_family == AF_INET &&
         reinterpret_cast<const sockaddr_in*>(&address)->sin_addr.s_net == 127;
}

}  // namespace

// ---- time

// libuv reads the performance counter. It counts standby and hibernation, and is never adjusted ("Acquiring
// high-resolution time stamps" in Microsoft's documentation). So it serves as both clocks.
core::Instant read_clocks() {
  const core::Micros now = transport_clock();
  return {now, now};
}

core::Micros wall_clock() {
  constexpr std::int64_t kUnixEpoch = 116'444'736'000'000'000;  // in units of 100 ns since 1601
  FILETIME now{};
  ::GetSystemTimePreciseAsFileTime(&now);
  return core::Micros{(((std::int64_t{now.dwHighDateTime} << 32U) | now.dwLowDateTime) - kUnixEpoch) / 10};
}

// Without the timer or its thread, only libuv's timer remains.
PreciseTimer::PreciseTimer(uv_loop_t* loop, std::function<void()> due)
    : due_(std::move(due)),
      timer_(::CreateWaitableTimerExW(nullptr, nullptr, kHighResolutionTimer, TIMER_ALL_ACCESS)) {
  wake_.data = this;
  uv_async_init(loop, &wake_,
                [](uv_async_t* wake) noexcept { static_cast<PreciseTimer*>(wake->data)->due_(); });
  uv_unref(reinterpret_cast<uv_handle_t*>(&wake_));
  if (timer_ == nullptr) return;
  try {
    thread_ = std::thread([this]() noexcept {
      name_thread("redlock-timer");
      while (::WaitForSingleObject(timer_, INFINITE) == WAIT_OBJECT_0 && !is_closing_) uv_async_send(&wake_);
    });
  } catch (const std::system_error&) {
    ::CloseHandle(std::exchange(timer_, nullptr));
  }
}

void PreciseTimer::start(core::Micros delay) {
  LARGE_INTEGER due{};
  due.QuadPart = -std::max<std::int64_t>(delay.count() * 10, 1);  // relative, in units of 100 ns
  if (timer_ != nullptr) ::SetWaitableTimer(timer_, &due, 0, nullptr, nullptr, FALSE);
}

void PreciseTimer::close(std::function<void()> closed) {
  if (timer_ != nullptr) {
    is_closing_ = true;
    start(core::Micros{0});
    thread_.join();
    ::CloseHandle(std::exchange(timer_, nullptr));
  }
  closed_ = std::move(closed);
  uv_close(reinterpret_cast<uv_handle_t*>(&wake_), [](uv_handle_t* wake) noexcept {
    std::exchange(static_cast<PreciseTimer*>(wake->data)->closed_, nullptr)();
  });
}

// ---- the process and its threads

bool at_fork(void (* /*before*/)(), void (* /*in_parent*/)(), void (* /*in_child*/)()) noexcept {
  return true;
}

std::string program_name() {
  std::string path(4096, '\0');
  std::size_t size = path.size();
  path.resize(uv_exepath(path.data(), &size) == 0 ? size : 0);
  return path.substr(path.find_last_of('\\') + 1);
}

void name_thread(const char* name) noexcept {
  if (auto* const set =
          system_function<HRESULT WINAPI(HANDLE, PCWSTR)>(L"kernel32.dll", "SetThreadDescription"))
    set(::GetCurrentThread(), wide(name).c_str());
}

int count_threads() {
  HANDLE snapshot = ::CreateToolhelp32Snapshot(TH32CS_SNAPTHREAD, 0);
  if (snapshot == INVALID_HANDLE_VALUE) return 0;
  THREADENTRY32 thread{};
  thread.dwSize = sizeof thread;
  int count = 0;
  for (BOOL found = ::Thread32First(snapshot, &thread); found != FALSE;
       found = ::Thread32Next(snapshot, &thread))
    if (thread.th32OwnerProcessID == ::GetCurrentProcessId() && !is_system_thread(thread.th32ThreadID))
      ++count;
  ::CloseHandle(snapshot);
  return count;
}

void stay_loaded() noexcept {
  module_of(&kMaxTransfer, GET_MODULE_HANDLE_EX_FLAG_PIN);
}

// ---- files

void occupy_standard_descriptors() {}  // sockets are no descriptors here

// A console would read bytes in its own code page.
void write_to_stderr(std::string_view text) noexcept {
  HANDLE output = ::GetStdHandle(STD_ERROR_HANDLE);
  DWORD ignored = 0;
  if (::GetConsoleMode(output, &ignored) == FALSE) {
    ::WriteFile(output, text.data(), static_cast<DWORD>(text.size()), &ignored, nullptr);
  } else {
    const std::wstring units = wide(text);
    ::WriteConsoleW(output, units.data(), static_cast<DWORD>(units.size()), &ignored, nullptr);
  }
}

std::filesystem::path native_path(const std::string& path) {
  return wide(path);
}

std::FILE* open_to_read(const std::string& path) {
  return ::_wfsopen(wide(path).c_str(), L"rbN", _SH_DENYNO);
}

std::vector<std::string> stored_cas() {
  std::vector<std::string> all;
  HCERTSTORE store = ::CertOpenSystemStoreW(0, L"ROOT");
  if (store == nullptr) return all;
  for (PCCERT_CONTEXT one = nullptr; (one = ::CertEnumCertificatesInStore(store, one)) != nullptr;)
    if (vouches_for_servers(one))
      all.emplace_back(reinterpret_cast<const char*>(one->pbCertEncoded), one->cbCertEncoded);
  ::CertCloseStore(store, 0);
  return all;
}

std::vector<std::string> ca_bundles() {
  return {};
}

// ---- the network; creating the loop has initialized Winsock

uv_os_sock_t open_socket(int family) noexcept {
  const SOCKET socket =
      ::WSASocketW(family, SOCK_STREAM, 0, nullptr, 0, WSA_FLAG_OVERLAPPED | WSA_FLAG_NO_HANDLE_INHERIT);
  u_long on = 1;
  if (socket != INVALID_SOCKET) ::ioctlsocket(socket, static_cast<long>(FIONBIO), &on);
  return socket;
}

void set_keep_alive_interval(uv_os_sock_t socket, int seconds) noexcept {
  set_option(socket, IPPROTO_TCP, kTcpKeepIdle, seconds);
  set_option(socket, IPPROTO_TCP, kTcpKeepInterval, seconds);
}

void set_retransmission_timeout(uv_os_sock_t socket, int seconds) noexcept {
  set_option(socket, IPPROTO_TCP, kTcpMaxRetransmitTime, seconds);
}

// If this fails, as under Wine, the next address is still tried within the connect timeout.
void fail_fast_on_loopback(uv_os_sock_t socket, const sockaddr_storage& address) noexcept {
  if (!is_loopback(address)) return;
  InitialRto setting{kUnspecifiedRoundTrip, kNoSynRetransmissions};
  DWORD ignored = 0;
  ::WSAIoctl(socket, kTcpInitialRto, &setting, sizeof setting, nullptr, 0, &ignored, nullptr, nullptr);
}

std::ptrdiff_t receive_some(uv_os_sock_t socket, std::span<char> buffer) {
  const int size = ::recv(socket, buffer.data(), static_cast<int>(std::min(buffer.size(), kMaxTransfer)), 0);
  return size >= 0 ? size : last_socket_error();
}

// The caller takes a short result to mean that the socket is full.
std::ptrdiff_t send_some(uv_os_sock_t socket, std::string_view bytes) {
  std::size_t sent = 0;
  while (sent < bytes.size()) {
    const int size =
        ::send(socket, &bytes[sent], static_cast<int>(std::min(bytes.size() - sent, kMaxTransfer)), 0);
    if (size < 0 && sent == 0) return last_socket_error();
    if (size < 0) break;
    sent += static_cast<std::size_t>(size);
  }
  return static_cast<std::ptrdiff_t>(sent);
}

long begin_lookup() noexcept {
  return 1;
}

bool lookup_sleeps(long /*thread*/) {
  return true;
}

// gai_strerror() is not thread-safe here, and uses the code page.
std::string lookup_error(int status) {
  const bool is_unknown = status == WSAHOST_NOT_FOUND || status == WSANO_DATA;
  return uv_strerror(is_unknown ? UV_EAI_NONAME : status == WSATRY_AGAIN ? UV_EAI_AGAIN : UV_EAI_FAIL);
}

}  // namespace redlock::os
