// The functions of redlock/c.h. They check what the caller has passed, and let no exception escape.
#include <algorithm>
#include <array>
#include <atomic>
#include <cstring>
#include <exception>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "lock/c/manager.h"
#include "lock/core/api/lock_request.h"
#include "lock/net/configure.h"
#include "lock/os/system.h"
#include "redlock/c.h"
#include "redlock/name.h"

namespace redlock::c {
namespace {

static_assert(status_of(ErrorCode::invalid) == REDLOCK_INVALID &&
              status_of(ErrorCode::closed) == REDLOCK_CLOSED);

// The structures as they were first released, which every caller has.
constexpr std::size_t kMinOptionsSize = 72;
constexpr std::size_t kMinEventSize = 40;
// Far more than any version will need. A larger size was never initialized.
constexpr std::size_t kMaxSize = 1024;
constexpr std::size_t kMaxSettings = 1000;
// A longer timeout would overflow the clock.
constexpr std::chrono::milliseconds kMaxTimeout = std::chrono::hours(24 * 365);

// It has no destructor, because MinGW runs those of thread-local objects after freeing their memory.
thread_local std::array<char, 4096> latest_message{};

redlock_status report(redlock_status status, std::string_view text) {
  latest_message[text.copy(latest_message.data(), latest_message.size() - 1)] = '\0';
  return status;
}

redlock_status report(const Error& error) {
  return report(status_of(error.code), error.message());
}

// Managers and locks share the numbers, so that one is never mistaken for the other.
std::atomic<std::uint64_t> last_handle{0};

struct OpenManagers {
  std::mutex mutex;
  std::map<redlock_manager, std::shared_ptr<Manager>> by_handle;
};

// Never destroyed, since a runtime's threads may still call while the process exits.
OpenManagers& open_managers() {
  static auto* const all = new OpenManagers;
  return *all;
}

[[maybe_unused]] const bool managers_at_fork =
    os::at_fork([] { open_managers().mutex.lock(); }, [] { open_managers().mutex.unlock(); },
                [] { open_managers().mutex.unlock(); });

template <class Work>
redlock_status without_exceptions(const Work& work) noexcept {
  try {
    return work();
  } catch (const std::exception& error) {
    return report(REDLOCK_OVERLOADED, error.what());
  }
}

template <class Work>
redlock_status with_manager(redlock_manager handle, const Work& work) noexcept {
  return without_exceptions([&]() -> redlock_status {
    std::unique_lock lock(open_managers().mutex);
    const auto found = open_managers().by_handle.find(handle);
    if (found == open_managers().by_handle.end() || !found->second->in_own_process())
      return report(REDLOCK_BAD_HANDLE,
                    "the manager is closed, was never opened, or belongs to another process");
    const std::shared_ptr<Manager> manager = found->second;
    lock.unlock();
    return work(*manager);
  });
}

redlock_status unless_granted(bool is_granted) {
  if (is_granted) return REDLOCK_OK;
  return report(REDLOCK_BAD_HANDLE, "this manager has not granted the lock, or it was released already");
}

// A caller with a newer header may pass options that this library would ignore.
const char* read_options(const redlock_options& given, std::size_t names, redlock_options& options) {
  if (given.size < kMinOptionsSize || given.size > kMaxSize)
    return "set options.size to sizeof(redlock_options)";
  const std::span bytes(reinterpret_cast<const char*>(&given), given.size);
  const std::size_t known = std::min(bytes.size(), sizeof options);
  std::memcpy(&options, bytes.data(), known);
  if (std::ranges::any_of(bytes.subspan(known), [](char byte) { return byte != 0; }))
    return "an option is set that this version of the library does not have";
  if (options.mode < REDLOCK_EXCLUSIVE || options.mode > REDLOCK_PERMIT)
    return "options.mode must be REDLOCK_EXCLUSIVE, REDLOCK_SHARED or REDLOCK_PERMIT";
  if (names > 1 && options.mode != REDLOCK_EXCLUSIVE) return "only exclusive locks can be acquired together";
  if (options.permits != 0 && options.mode != REDLOCK_PERMIT)
    return "options.permits needs the mode REDLOCK_PERMIT";
  return nullptr;
}

redlock_status begin_acquire(redlock_manager manager, const redlock_name* names, size_t count,
                             const redlock_options* options, redlock_lock* lock, Manager::Reply reply) {
  if (names == nullptr || options == nullptr || lock == nullptr)
    return report(REDLOCK_INVALID, "names, options or lock is null");
  *lock = 0;
  if (count == 0 || count > core::kMaxNames) return report(REDLOCK_INVALID, "count must be 1 to 1000");
  redlock_options known{};
  if (const char* why = read_options(*options, count, known)) return report(REDLOCK_INVALID, why);
  return with_manager(manager, [&](Manager& found) -> redlock_status {
    std::vector<std::string> texts;
    for (const redlock_name& name : std::span(names, count)) {
      if (name.bytes == nullptr || name.length > LockName::kMaxBytes)
        return report(REDLOCK_INVALID, "a name is null or longer than 1024 bytes");
      texts.emplace_back(name.bytes, name.length);
    }
    *lock = ++last_handle;
    const auto started = found.acquire(*lock, texts, known, reply);
    if (started) return REDLOCK_OK;
    *lock = 0;
    return report(started.error());
  });
}

// The other managers go on working, so that an exit handler of the application can still release their locks.
void abandon_openssl_users() {
  std::unique_lock lock(open_managers().mutex);
  const auto managers = open_managers().by_handle;
  lock.unlock();
  for (const auto& [handle, manager] : managers)
    if (manager->in_own_process() && manager->may_use_openssl()) manager->abandon();
}

redlock_status open_manager(
    const redlock_setting* settings, size_t count, redlock_manager* manager,
    const std::function<expected<Settings, Error>(std::span<const redlock_setting>)>& read) {
  if ((settings == nullptr && count > 0) || manager == nullptr)
    return report(REDLOCK_INVALID, "settings or manager is null");
  *manager = 0;
  if (count > kMaxSettings) return report(REDLOCK_INVALID, "count exceeds 1000 settings");
  return without_exceptions([&]() -> redlock_status {
    const auto all = read(std::span(settings, count));
    auto opened = all.and_then(Manager::open);
    if (!opened) return report(opened.error());
    const auto text = [](std::optional<std::chrono::milliseconds> time) {
      return time ? std::to_string(time->count()) + "ms" : "";
    };
    (*opened)->settings_by_name = {{"prefix", all->client.prefix},
                                   {"max_ttl", text(all->client.max_ttl)},
                                   {"default_ttl", text(all->client.default_ttl)}};
    [[maybe_unused]] static const bool stops_at_exit = net::call_before_openssl_ends(abandon_openssl_users);
    const std::lock_guard lock(open_managers().mutex);
    *manager = open_managers().by_handle.emplace(++last_handle, std::move(*opened)).first->first;
    return REDLOCK_OK;
  });
}

redlock_status report_abandoned() {
  return report(
      REDLOCK_CLOSED,
      "OpenSSL has shut down, so the locks stay until their TTL expires; to release them in an exit "
      "handler, call atexit() after redlock_open()");
}

}  // namespace
}  // namespace redlock::c

namespace c = redlock::c;

const char* redlock_message() {
  return c::latest_message.data();
}

redlock_status redlock_open(const redlock_setting* settings, size_t count, redlock_manager* manager) {
  return c::open_manager(settings, count, manager, [](auto given) { return c::read_settings(given); });
}

redlock_status redlock_open_config(const char* file, const redlock_setting* settings, size_t count,
                                   redlock_manager* manager) {
  return c::open_manager(settings, count, manager,
                         [file](auto given) { return c::read_config(file, given); });
}

redlock_status redlock_get_setting(redlock_manager manager, const char* name) {
  return c::with_manager(manager, [name](const c::Manager& found) {
    const auto value = found.settings_by_name.find(name != nullptr ? name : "");
    if (value != found.settings_by_name.end()) return c::report(REDLOCK_OK, value->second);
    return c::report(REDLOCK_INVALID, "name must be prefix, max_ttl or default_ttl");
  });
}

redlock_status redlock_close(redlock_manager manager) {
  return c::with_manager(manager, [manager](c::Manager& found) -> redlock_status {
    std::unique_lock lock(c::open_managers().mutex);
    const bool is_first = c::open_managers().by_handle.erase(manager) == 1;
    lock.unlock();
    if (!is_first) return c::report(REDLOCK_BAD_HANDLE, "the manager is closed already");
    found.close();
    if (found.has_abandoned_locks()) return c::report_abandoned();
    return REDLOCK_OK;
  });
}

redlock_status redlock_acquire(redlock_manager manager, const redlock_name* names, size_t count,
                               const redlock_options* options, redlock_lock* lock) {
  return c::begin_acquire(manager, names, count, options, lock, nullptr);
}

redlock_status redlock_acquire_blocking(redlock_manager manager, const redlock_name* names, size_t count,
                                        const redlock_options* options, redlock_lock* lock,
                                        uint64_t* fencing_token) {
  if (fencing_token != nullptr) *fencing_token = 0;
  return c::without_exceptions([&] {
    c::EventQueue reply;
    const redlock_status begun = c::begin_acquire(manager, names, count, options, lock, &reply);
    if (begun != REDLOCK_OK) return begun;

    const c::Event result = *reply.pop(std::nullopt);
    if (result.fields.status != REDLOCK_OK) *lock = 0;
    if (fencing_token != nullptr) *fencing_token = result.fields.fencing_token;
    return c::report(result.fields.status, result.text);
  });
}

redlock_status redlock_release_blocking(redlock_manager manager, redlock_lock lock) {
  return c::with_manager(manager, [lock](c::Manager& found) {
    if (found.has_abandoned_locks()) return c::report_abandoned();
    c::EventQueue reply;
    if (!found.release(lock, &reply)) return c::unless_granted(false);
    const redlock_status status = reply.pop(std::nullopt)->fields.status;
    if (status == REDLOCK_OK) return status;
    return c::report(status, status == REDLOCK_LOST
                                 ? "the nodes no longer had the lock"
                                 : "the nodes have not confirmed the release; the lock will expire");
  });
}

redlock_status redlock_cancel(redlock_manager manager, redlock_lock lock) {
  return c::with_manager(manager, [lock](c::Manager& found) -> redlock_status {
    if (found.cancel(lock)) return REDLOCK_OK;
    return c::report(REDLOCK_BAD_HANDLE,
                     "the call has failed or was released, or belongs to another manager");
  });
}

redlock_status redlock_valid_for(redlock_manager manager, redlock_lock lock, int64_t* left_ms) {
  if (left_ms == nullptr) return c::report(REDLOCK_INVALID, "left_ms is null");
  *left_ms = 0;
  return c::with_manager(manager, [&](c::Manager& found) {
    const auto left = found.valid_for(lock);
    if (left) *left_ms = left->count();
    return c::unless_granted(left.has_value());
  });
}

redlock_status redlock_release(redlock_manager manager, redlock_lock lock) {
  return c::with_manager(manager, [lock](c::Manager& found) {
    if (found.has_abandoned_locks()) return c::report_abandoned();
    return c::unless_granted(found.release(lock, nullptr));
  });
}

redlock_status redlock_provide_credentials(redlock_manager manager, uint64_t tag, const char* user,
                                           const char* password, int64_t lifetime_ms) {
  if (lifetime_ms < 0) return c::report(REDLOCK_INVALID, "lifetime_ms is negative");
  return c::with_manager(manager, [=](c::Manager& found) -> redlock_status {
    c::CredentialRequests::Answer answer =
        redlock::unexpected<std::string>("the application has no password");
    if (password != nullptr) answer = redlock::Credentials{user != nullptr ? user : "", password};
    if (answer && lifetime_ms != 0)
      answer->expires =
          std::chrono::system_clock::now() + std::min(std::chrono::milliseconds(lifetime_ms), c::kMaxTimeout);

    if (found.credentials().answer(tag, std::move(answer))) return REDLOCK_OK;
    return c::report(REDLOCK_BAD_HANDLE, "the request was answered already, or has timed out");
  });
}

redlock_status redlock_next_event(redlock_manager manager, int64_t timeout_ms, redlock_event* event) {
  if (event == nullptr || event->size < c::kMinEventSize || event->size > c::kMaxSize)
    return c::report(REDLOCK_INVALID, "event is null, or its size is not set to sizeof(redlock_event)");
  if (timeout_ms < REDLOCK_WAIT_FOREVER)
    return c::report(REDLOCK_INVALID, "timeout_ms is negative, but not REDLOCK_WAIT_FOREVER");
  return c::with_manager(manager, [&](c::Manager& found) {
    const auto timeout = std::min(std::chrono::milliseconds{timeout_ms}, c::kMaxTimeout);
    auto next = found.events().pop(timeout_ms >= 0 ? std::optional(timeout) : std::nullopt);
    if (!next)
      return c::report(next.error(), next.error() == REDLOCK_CLOSED ? "the manager was closed" : "no event");
    next->fields.size = event->size;
    std::memset(event, 0, next->fields.size);
    std::memcpy(event, &next->fields, std::min<std::size_t>(next->fields.size, sizeof next->fields));
    return c::report(REDLOCK_OK, next->text);
  });
}
