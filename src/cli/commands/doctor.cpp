// `redlock doctor`: prints the findings, the worst first, each with its meaning and a remedy. The first line
// of a finding is a row of a table. The sentences below that line are indented and wrapped.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "admin/doctor/maintenance.h"
#include "cli/display/status_table.h"
#include "cli/display/table.h"
#include "cli/output/json.h"
#include "cli/parse/command.h"
#include "cli/system/advice.h"
#include "cli/system/text.h"
#include "lock/config/node_mode.h"
#include "redlock/guard_admin.h"

namespace redlock::cli {

namespace {

using admin::Finding;
using admin::Severity;

Paint paint(Severity severity) {
  return severity == Severity::error     ? Paint::red
         : severity == Severity::warning ? Paint::yellow
                                         : Paint::dim;
}

std::string affected_nodes(const Finding& finding, std::size_t all) {
  if (finding.nodes.empty()) return "-";
  if (finding.nodes.size() == all && all > 1) return "all nodes";
  return joined(finding.nodes, ", ");
}

std::size_t count(const std::vector<Finding>& findings, Severity severity) {
  return static_cast<std::size_t>(std::ranges::count(findings, severity, &Finding::severity));
}

std::string counted(std::size_t number, std::string_view what) {
  return fmt::format("{} {}{}", number, what, number == 1 ? "" : "s");
}

bool is_quarantined(const std::vector<Finding>& findings, std::size_t nodes) {
  std::size_t waiting = 0;
  for (const Finding& finding : findings)
    if (finding.id == "guard-unmarked" || finding.id == "guard-changed" || finding.id == "settling")
      waiting += finding.nodes.size();
  return 2 * waiting >= nodes;
}

// Wraps `text` behind `label`, which ends in column `indent`. A width of 0 means no limit.
std::string hanging(std::string label, std::string_view text, std::size_t width, std::size_t indent) {
  constexpr std::size_t kMinRoom = 20;
  std::string lines;
  for (const std::string& line :
       wrapped(text, width == 0 ? SIZE_MAX : std::max(width, indent + kMinRoom) - indent))
    lines += std::exchange(label, std::string(indent, ' ')) + line + "\n";
  return lines;
}

std::string remedy_lines(std::string_view remedy, std::size_t width, std::size_t indent) {
  return remedy.empty() ? "" : hanging(std::string(indent, ' ') + "-> ", remedy, width, indent + 3);
}

// A remedy that several events share follows the last of them.
std::string maintenance_table(const std::vector<admin::MaintenanceCost>& costs, std::size_t width) {
  if (costs.empty()) return {};
  std::size_t widest = 0;
  for (const auto& cost : costs) widest = std::max(widest, cost.event.size());
  const std::size_t indent = 2 + widest + 2;
  std::string text = fmt::format("  {:<{}}  COST\n", "EVENT", widest);
  for (auto cost = costs.begin(); cost != costs.end(); ++cost) {
    text += hanging(fmt::format("  {:<{}}  ", cost->event, widest), cost->what, width, indent);
    if (cost + 1 == costs.end() || cost[1].remedy != cost->remedy)
      text += remedy_lines(cost->remedy, width, indent);
  }
  return text + "\n";
}

std::string findings_table(const std::vector<Finding>& findings, std::size_t nodes, std::size_t width,
                           bool colored) {
  if (findings.empty()) return fmt::format("  no problems found on {}\n", counted(nodes, "node"));
  std::size_t widest = std::string_view("FINDING").size();
  for (const Finding& finding : findings) widest = std::max(widest, finding.id.size());
  constexpr std::size_t kSeverity = 8, kText = 2 + kSeverity + 1;
  std::string text = fmt::format("  {:<{}} {:<{}}  {}\n", "SEVERITY", kSeverity, "FINDING", widest, "NODES");
  for (const Finding& finding : findings) {
    const std::string severity(to_string(finding.severity));
    text += fmt::format("  {}{} {:<{}}  ", painted(severity, paint(finding.severity), colored),
                        std::string(kSeverity - severity.size(), ' '), finding.id, widest);
    text += hanging({}, affected_nodes(finding, nodes), width, kText + widest + 2);
    text += hanging(std::string(kText, ' '), finding.what, width, kText);
    text += remedy_lines(finding.remedy, width, kText);
  }
  return text + fmt::format("  {}{}, {}, {}\n",
                            is_quarantined(findings, nodes) ? "no locks can be granted yet; " : "",
                            counted(count(findings, Severity::error), "error"),
                            counted(count(findings, Severity::warning), "warning"),
                            counted(count(findings, Severity::note), "note"));
}

// A finding without nodes is about the whole deployment.
std::string doctor_json(const admin::Diagnosis& diagnosis) {
  Json findings = Json::array();
  for (const Finding& finding : diagnosis.findings)
    findings.push_back({{"id", finding.id},
                        {"severity", identifier(to_string(finding.severity))},
                        {"nodes", finding.nodes},
                        {"what", finding.what},
                        {"remedy", finding.remedy}});
  const auto number_or_null = [](auto time) { return time ? Json(time->count()) : Json(); };
  Json maintenance = Json::array();
  for (const admin::MaintenanceCost& cost : diagnosis.maintenance)
    maintenance.push_back({{"event", identifier(cost.event)},
                           {"pause_ms", cost.pause.count()},
                           {"ttl_ms", cost.ttl.count()},
                           {"max_downtime_ms", number_or_null(cost.max_downtime)},
                           {"advised_ttl_ms", number_or_null(cost.advised_ttl)},
                           {"what", cost.what},
                           {"remedy", cost.remedy}});
  return line({{"findings", findings}, {"maintenance", maintenance}});
}

// The library does not know the options of the command line, so its commands would reach another deployment
// when pasted.
void add_own_options(std::string& remedy) {
  static const std::vector<CommandWords> kMentioned{
      {"init"},          {"init", "--print-sql"}, {"status"},       {"probe"},
      {"probe", "NODE"}, {"inspect", "NAME"},     {"break", "NAME"}};
  for (const CommandWords& command : kMentioned) {
    const std::string bare = "'redlock " + joined(command, " ") + "'";
    if (const auto at = remedy.find(bare); at != std::string::npos)
      remedy.replace(at, bare.size(), mentioned_redlock(command));
  }
}

// These commands depend on the state of all nodes.
void advise_own_commands(ClientOptions client, std::vector<Finding>& findings) {
  const auto has_command = [](const Finding& each) {
    return each.id == "leaving" || each.id == "guard-mismatch";
  };
  if (std::ranges::none_of(findings, has_command) || options::mode_of(client) != options::Mode::standard)
    return;
  client.log = nullptr;  // the diagnosis has logged the errors of these nodes
  const auto status = admin::status(client, {.count_locks = false});
  if (!status) return;
  const auto heal = command_to_heal(*status);
  for (Finding& finding : findings) {
    if (finding.id == "leaving" && !status->leaving.empty() && !status->joining.empty())
      finding.remedy = "wait for the replacement to finish; if it was interrupted, run: " +
                       advised_redlock({"replace", status->leaving, status->joining}, OptionsAt::end);
    if (finding.id != "guard-mismatch") continue;
    finding.remedy =
        "check the node's address, and use the same node list, max_ttl and deployment name on all clients. " +
        (heal ? "Most nodes have this client's settings; to repair the others, run: " + *heal
              : "To change the settings on all nodes, run: " +
                    advised_redlock({"init", "--reconfigure"}, OptionsAt::end));
  }
}

struct DoctorArguments {
  admin::DoctorOptions options;
  std::optional<std::chrono::milliseconds> ttl;
};

int doctor(const ClientOptions& client, const DoctorArguments& arguments, Output& output) {
  ClientOptions judged = client;
  if (arguments.ttl) judged.default_ttl = arguments.ttl;
  auto diagnosis = admin::diagnose(judged, arguments.options);
  if (!diagnosis) return output.fail(failure(client, diagnosis.error()));
  std::vector<Finding>& findings = diagnosis->findings;
  if (!output.json) {
    for (Finding& finding : findings) add_own_options(finding.remedy);
    for (admin::MaintenanceCost& cost : diagnosis->maintenance) add_own_options(cost.remedy);
    advise_own_commands(client, findings);
  }
  for (Finding& finding : findings)
    if (output.doubts_server_type() && (finding.id == "unreachable" || finding.id == "refused"))
      finding.remedy = output.guessed_server + ". If the type is right, " + finding.remedy;
  const std::size_t width = terminal_width(STDOUT_FILENO);
  const std::string text =
      output.json ? doctor_json(*diagnosis)
                  : maintenance_table(diagnosis->maintenance, width) +
                        findings_table(findings, client.nodes.size(), width, output.colored(STDOUT_FILENO));
  if (!output.print(text)) return number(Exit::internal);
  if (count(findings, Severity::error) > 0) return number(Exit::errors);
  return number(count(findings, Severity::warning) > 0 ? Exit::warnings : Exit::ok);
}

// A TTL from the configuration that `run` would refuse must not prevent the diagnosis.
Action prepare_doctor(const Input& input) {
  auto ttl = input.line.text("ttl") ? input.ttl({}) : input.settings.duration("ttl");
  if (ttl && validate(AcquireOptions{.ttl = *ttl}, input.client)) ttl.reset();
  return action(doctor, {{input.line.text("lock-user").value_or("")}, ttl});
}

}  // namespace

extern const Command kDoctorCommand{
    .name = "doctor",
    .task = Task::monitoring,
    .summary = "diagnose problems and suggest fixes",
    .description =
        "Looks for safety and availability problems by checking node states, replication, eviction, "
        "persistence, clocks, access, permissions, keys and versions. Each finding comes with an "
        "explanation and a fix. Also shows what a restart and a failover will cost, and whether leases with "
        "the configured TTL survive them. This command is read-only. Exits with 2 for errors, 1 for warnings "
        "and 0 "
        "otherwise.",
    .footer =
        "If the authenticated user lacks the permissions for a check, 'redlock doctor' skips that check and "
        "says so in its report.",
    .prepare = prepare_doctor};

}  // namespace redlock::cli
