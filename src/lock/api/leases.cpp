#include "lock/api/leases.h"

#include <thread>

#include "lock/core/base/failure.h"
#include "lock/os/descriptors.h"

namespace redlock::detail {

const std::string& LeaseRecord::name_of(const LeaseRecord* lease) {
  static const std::string& none = *new std::string;  // never freed: static leases may use it at exit
  return lease != nullptr ? lease->name.str() : none;
}

const std::vector<NodeReport>& LeaseRecord::nodes_of(LeaseRecord* lease) {
  static const auto& none = *new std::vector<NodeReport>;
  if (lease == nullptr) return none;
  if (lease->nodes_.empty()) lease->nodes_ = lease->grant.nodes.list();
  return lease->nodes_;
}

// valid_for() rounds down, but the loop would still extend such a lease.
bool LeaseRecord::is_in_last_millisecond() const {
  const std::lock_guard lock(mutex_);
  return !over_ && !seen_expired_ && time_until(valid_until_).count() == 0 &&
         core::remaining(valid_until_, os::read_clocks()) > core::kSignalMargin;
}

std::stop_token LeaseRecord::lost_token(std::chrono::milliseconds valid_for, bool has_loop) const {
  // Afterwards, the lease has either ended or been extended, so the token and valid_for() agree.
  if (valid_for.count() == 0 && has_loop && is_in_last_millisecond()) {
    std::this_thread::sleep_for(std::chrono::milliseconds{1});
    valid_for = this->valid_for();
  }
  if (valid_for.count() > 0 || lost.stop_requested()) return lost.get_token();
  seen_expired_ = true;
  // The callbacks of `lost` are left to the loop, since this thread may have locked what they need.
  std::stop_source expired;
  expired.request_stop();
  return expired.get_token();
}

void LeaseRecord::set_loss(Error&& why) {
  const std::lock_guard lock(mutex_);
  loss = std::make_unique<const Error>(std::move(why));
}

Error LeaseRecord::why_lost(bool in_own_process) const {
  Error why = core::error(ErrorCode::lost);
  if (!in_own_process) {
    why.detail = "it belongs to the parent process";
  } else if (const std::lock_guard lock(mutex_); loss) {
    why = *loss;
  } else if (over_) {
    why.detail = "its client was destroyed";
  }
  const bool has_reason =
      (!why.detail.empty() && why.detail != core::detail_for_lock(why.lock)) ||
      std::ranges::any_of(why.nodes, [](const NodeReport& node) { return node.cause != Cause::none; });
  if (!has_reason)
    why.detail =
        "it expired without being extended, as happens if the process is paused, the nodes are slow or the "
        "watchdog is off";
  return core::about(name.str(), std::move(why));
}

void HeldLeases::add(LeaseRecord& lease, client::Granted&& grant) {
  lease.grant = std::move(grant);
  lease.lost = std::stop_source();
  lease.call = lease.grant.call;
  {
    const std::lock_guard lock(lease.mutex_);
    lease.valid_until_ = lease.grant.valid_until;
    lease.over_ = closed_;
  }
  if (closed_) return lease.tell_holder();
  lease.held_ = true;
  list_.add(lease);
}

expected<core::Instant, Error> HeldLeases::extend(LeaseRecord& lease, expected<core::Instant, Error> until) {
  if (!until) return until;
  const std::lock_guard lock(lease.mutex_);
  if (lease.over_) return core::failure(ErrorCode::lost);
  return lease.valid_until_ = *until;
}

void HeldLeases::remove(LeaseRecord& lease) {
  if (std::exchange(lease.held_, false)) list_.remove(lease);
}

void HeldLeases::end(LeaseRecord& lease) {
  remove(lease);
  const std::lock_guard lock(lease.mutex_);
  lease.over_ = true;
}

// With a log function, the client logs every loss.
void HeldLeases::lose(LeaseRecord& lease, Error&& why) {
  lease.set_loss(std::move(why));
  end(lease);
  const core::Instant now = os::read_clocks();
  if (has_log_ || lease.given_up || !core::passed(next_report_, now)) return;
  next_report_ = now + core::Millis{60000};
  os::print_in_background("redlock: " + lease.why_lost(true).message() +
                          "; without a log function, at most one loss per minute is reported\n");
}

void HeldLeases::close() {
  closed_ = true;
  while (LeaseRecord* const lease = list_.first()) {
    end(*lease);
    lease->tell_holder();
  }
}

std::vector<std::string> names_of(const core::LockRequest& request) {
  std::vector<std::string> names;
  for (const LockName& name : request.names()) names.push_back(name.str());
  return names;
}

std::vector<Token> tokens_of(const LeaseRecord& lease) {
  const auto tokens = lease.grant.tokens();
  return {tokens.begin(), tokens.end()};
}

std::vector<Detached> detach_each(const Detached& all, std::vector<std::string>& names,
                                  std::vector<Token>& tokens) {
  std::vector<Detached> each;
  for (std::size_t i = 0; i < names.size(); ++i)
    each.push_back({std::move(names[i]), tokens[i], all.validity, all.fencing_token});
  names.clear();
  tokens.clear();
  return each;
}

}  // namespace redlock::detail
