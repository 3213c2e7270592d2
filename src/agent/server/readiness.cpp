#include "agent/server/readiness.h"

#include <algorithm>
#include <map>
#include <utility>

#include "lock/core/guard/eviction_advice.h"
#include "lock/core/vote/quorum.h"
#include "redlock/node_url.h"

namespace redlock::agent {
namespace {

constexpr std::chrono::milliseconds kCheckInterval{1000};
constexpr std::chrono::seconds kMaxVerdictAge{5};
// Shorter outages, such as connecting at startup, are not logged.
constexpr std::chrono::seconds kMinLoggedOutage{3};
constexpr std::chrono::seconds kMinLogInterval{30};

std::string explain_verdict(Cause verdict, const core::Verification& found, const ClientOptions& client) {
  if (verdict == Cause::none) return {};
  if (!found.missing.empty()) return core::describe_missing(found.missing);
  if (found.reading.mark_state == core::MarkState::garbled)
    return "its data-loss detection mark is corrupt; see 'redlock doctor'";
  const core::DeploymentSettings ours = admin::settings_of(client);
  if (found.reading.mark_state == core::MarkState::present && found.reading.mark.settings != ours)
    return "initialized with " + text_of(found.reading.mark.settings) + ", but this agent uses " +
           text_of(ours);
  if (verdict == Cause::settling && core::has_evicted(found)) return "settling: " + core::kEvicted.text();
  if (verdict == Cause::evicting && found.at_error_limit) return core::kErrorLimit.text();
  switch (verdict) {
    case Cause::misconfigured:
      return "too few replicas follow it";
    case Cause::mismatch:
      return "another node has different settings";
    case Cause::evicting:
      return "it may evict locks (set maxmemory-policy noeviction)";
    case Cause::own_clock:
      return "this machine's clock stopped or is running at the wrong rate";
    case Cause::permission:
      return "the user needs permission to run MGET, TIME and INFO and to access the redlock:* keys";
    case Cause::not_listed:
      return "not a voting node (update the agent's node list)";
    default:
      return admin::message_of(verdict, "");
  }
}

}  // namespace

Readiness::Readiness(uv_loop_t* loop, net::UvHost& host, ClientOptions client, Report report)
    : client_(std::move(client)), report_(std::move(report)), trials_(host, host.random().token) {
  trials_.on_result = [this] { publish(); };
  for (const std::string& text : client_.nodes) {
    const NodeUrl url = *parse_node_url(text);
    const core::Node node = core::node_at(static_cast<int>(nodes_.size()));
    nodes_.push_back({url.label(), node});
  }
  uv_timer_init(loop, &timer_);
  timer_.data = this;
  uv_timer_start(
      &timer_, [](uv_timer_t* timer) { static_cast<Readiness*>(timer->data)->check_nodes(); }, 0,
      kCheckInterval.count());
}

void Readiness::close() {
  report_ = nullptr;
  uv_close(reinterpret_cast<uv_handle_t*>(&timer_), nullptr);
}

void Readiness::on_verdict(core::Node node, const core::Verification& found, Cause verdict) {
  NodeState& state = nodes_[core::position(node)];
  state.verified_at = Clock::now();
  state.verdict_text = explain_verdict(verdict, found, client_);
  if (std::exchange(state.verdict, verdict) != verdict) publish();
}

void Readiness::check_nodes() {
  for (const NodeState& state : nodes_) trials_.ask(state.node);
  publish();
}

// Empty if the node has voted, or if the guard's verdict says better why it has not.
std::string Readiness::trial_error(const NodeState& node) const {
  const auto result = trials_.result(node.node);
  if (!result) return "no response yet";
  const bool is_guards = result->cause >= Cause::settling;  // the others come with the server's own text
  const bool is_explained = client_.guard.enabled && is_guards && result->cause == node.verdict;
  return is_explained ? "" : result->text;
}

std::string Readiness::problem_of(const NodeState& node) const {
  if (!client_.guard.enabled && node.verdict == Cause::mismatch)
    return "a client without dev=true has used it";
  if (std::string error = trial_error(node); !error.empty()) return error;
  if (!client_.guard.enabled) return "";
  return Clock::now() - node.verified_at > kMaxVerdictAge ? "not verified" : node.verdict_text;
}

void Readiness::publish() {
  if (!report_) return;
  int voting = 0;
  std::map<std::string, std::string> labels_by_problem;
  for (const NodeState& node : nodes_) {
    if (const std::string problem = problem_of(node); problem.empty()) {
      ++voting;
    } else {
      std::string& labels = labels_by_problem[problem];
      labels.append(labels.empty() ? "" : ", ").append(node.label);
    }
  }
  std::string reasons;
  for (const auto& [problem, labels] : labels_by_problem)
    reasons.append(reasons.empty() ? "" : "; ").append(labels).append(": ").append(problem);
  report_(voting, reasons);
  if (!client_.log) return;
  if (voting < core::quorum_of(static_cast<int>(nodes_.size()))) return log_outage(reasons);
  failing_since_.reset();
  if (!std::exchange(logged_, {}).empty()) client_.log(LogLevel::error, "the agent is ready");
}

// The level is `error`, as for everything that the agent logs without -v.
void Readiness::log_outage(const std::string& reasons) {
  // The server logs that case itself, along with the remaining time.
  const bool only_settling = std::ranges::all_of(nodes_, [this](const NodeState& node) {
    const auto is_passing = [](Cause cause) { return cause == Cause::none || cause == Cause::settling; };
    const auto trial = trials_.result(node.node);
    return trial && is_passing(trial->cause) && is_passing(node.verdict);
  });
  if (only_settling) return failing_since_.reset();
  const auto now = Clock::now();
  if (!failing_since_) failing_since_ = now;
  if (now - *failing_since_ < kMinLoggedOutage || now < next_log_ || reasons == logged_) return;
  logged_ = reasons;
  next_log_ = now + kMinLogInterval;
  client_.log(LogLevel::error, "the agent is not ready: " + reasons);
}

}  // namespace redlock::agent
