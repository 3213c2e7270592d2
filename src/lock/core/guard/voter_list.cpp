// The format is one line of fields:
//
//   voters1 SERVER PLACE ID CHANGES ADDITIONS DEPLOYMENT NODE...
//
// SERVER and ID are hexadecimal digits, and PLACE counts from 1 (0: the server is none of the nodes). A NODE
// is its names, with commas between them. If the node is leaving, it begins with "-" and ends with ">" and
// the name of its successor. In a name, "%" and two digits stand for a character that would break this
// format.
#include "lock/core/guard/voter_list.h"

#include <algorithm>
#include <utility>

#include "lock/core/base/fields.h"
#include "lock/core/base/hex.h"
#include "redlock/name.h"

namespace redlock::core {
namespace {

constexpr std::string_view kVotersFormat = "voters1";
constexpr std::size_t kMaxText = 65536;

std::string hex_digits(std::uint64_t value) {
  std::string digits(16, '0');
  write_hex(value, digits.data());
  return digits;
}

bool is_plain(char c) {
  return c > ' ' && c != ',' && c != '%' && c != '>' && c != 0x7f;
}

std::string encode(std::string_view name) {
  const std::string text = percent_encoded(name, is_plain);
  return text.starts_with('-') ? "%2d" + text.substr(1) : text;
}

std::optional<VoterNode> parse_node(std::string_view field) {
  VoterNode node;
  node.leaving = field.starts_with('-');
  if (node.leaving) {
    field.remove_prefix(1);
    const auto names = take_field(field, '>');
    auto successor = percent_decoded(std::exchange(field, names));
    if (!successor) return std::nullopt;
    node.successor = std::move(*successor);
  }
  while (!field.empty()) {
    auto name = percent_decoded(take_field(field, ','));
    if (!name) return std::nullopt;
    node.names.push_back(std::move(*name));
  }
  if (node.names.empty() || node.names.size() > VoterList::kMaxNames) return std::nullopt;
  return node;
}

}  // namespace

bool VoterNode::has(std::string_view name) const {
  return std::find(names.begin(), names.end(), name) != names.end();
}

std::string VoterNode::label() const {
  return printable(names.front());
}

std::optional<std::size_t> VoterList::find(std::string_view name) const {
  for (std::size_t i = 0; i < nodes.size(); ++i)
    if (nodes[i].has(name)) return i;
  return std::nullopt;
}

std::string format_voters(const VoterRecord& record) {
  std::string text(kVotersFormat);
  const auto add = [&](std::string_view field) { (text += ' ') += field; };
  add(hex_digits(record.server.high) + hex_digits(record.server.low));
  add(std::to_string(record.place ? *record.place + 1 : 0));
  add(hex_digits(record.list.id));
  add(std::to_string(record.list.changes));
  add(std::to_string(record.list.additions));
  add(record.deployment.view());
  for (const VoterNode& node : record.list.nodes) {
    std::string field;
    for (const std::string& name : node.names) (field += field.empty() ? "" : ",") += encode(name);
    add(node.leaving ? "-" + field + ">" + encode(node.successor) : field);
  }
  return text;
}

std::optional<VoterRecord> parse_voters(std::string_view text) {
  const std::string_view whole = text;
  if (text.size() > kMaxText || take_field(text, ' ') != kVotersFormat) return std::nullopt;
  VoterRecord record;
  const auto server = take_field(text, ' ');
  if (server.size() != 32) return std::nullopt;
  const auto high = parse_number<std::uint64_t, 16>(server.substr(0, 16));
  const auto low = parse_number<std::uint64_t, 16>(server.substr(16));
  const auto place = parse_number<std::uint8_t>(take_field(text, ' '));
  const auto id = parse_number<std::uint64_t, 16>(take_field(text, ' '));
  const auto changes = parse_number<std::uint32_t>(take_field(text, ' '));
  const auto additions = parse_number<std::uint32_t>(take_field(text, ' '));
  const auto deployment = take_field(text, ' ');
  if (!high || !low || !place || !id || !changes || !additions || !Deployment::fits(deployment))
    return std::nullopt;
  while (!text.empty()) {
    auto node = parse_node(take_field(text, ' '));
    if (!node) return std::nullopt;
    record.list.nodes.push_back(std::move(*node));
  }
  const auto nodes = record.list.nodes.size();
  if (nodes == 0 || nodes > kMaxNodes || *place > nodes) return std::nullopt;
  record.server = {*high, *low};
  if (*place > 0) record.place = *place - 1;
  record.deployment = Deployment(deployment);
  record.list.id = *id;
  record.list.changes = *changes;
  record.list.additions = *additions;
  if (format_voters(record) != whole) return std::nullopt;  // no client writes a record in this form
  return record;
}

const VoterList* newest_list(std::span<const VoterRecord* const> copies) {
  const auto count = [&](std::uint64_t id) {
    return std::count_if(copies.begin(), copies.end(),
                         [&](const VoterRecord* copy) { return copy != nullptr && copy->list.id == id; });
  };
  const VoterList* best = nullptr;
  for (const VoterRecord* copy : copies) {
    if (copy == nullptr) continue;
    const VoterList& list = copy->list;
    const auto more = best == nullptr ? 1 : count(list.id) - count(best->id);
    // If two lists are on equally many nodes, all clients must choose the same one.
    const bool better = more == 0 && (list.id == best->id ? list > *best : list.id < best->id);
    if (more > 0 || better) best = &list;
  }
  return best;
}

std::string name_on_list(std::string_view address, std::string_view host) {
  const std::string_view server = address.substr(address.find('@') + 1);  // "master@host:port" with Sentinels
  const bool local = server.starts_with('/') || server.find("localhost") != std::string_view::npos ||
                     server.starts_with("ip6-loopback") || server.starts_with("127.") ||
                     server.starts_with("0.0.0.0:") || server.starts_with("[::1]") ||
                     server.starts_with("[::]") || server.starts_with("[::ffff:127.");
  return local && !host.empty() ? std::string(host) + '/' + std::string(address) : std::string(address);
}

std::vector<std::string> names_on_list(std::span<const std::string> addresses, std::string_view host) {
  std::vector<std::string> names;
  for (const std::string& address : addresses) names.push_back(name_on_list(address, host));
  return names;
}

std::string names_of(const VoterList& list) {
  std::string text;
  for (const VoterNode& node : list.nodes)
    (text += text.empty() ? "" : ", ") += node.leaving ? printable(node.successor) : node.label();
  return text;
}

std::string without_host(std::string text, std::string_view host) {
  const std::string prefix = std::string(host) + '/';
  for (std::size_t at = 0; !host.empty() && (at = text.find(prefix, at)) != std::string::npos;) {
    const bool begins = at == 0 || text[at - 1] == ' ' || text[at - 1] == '\'';
    begins ? void(text.erase(at, prefix.size())) : void(++at);
  }
  return text;
}

}  // namespace redlock::core
