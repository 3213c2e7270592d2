#include "cli/output/json.h"

#include "cli/display/holder.h"
#include "redlock/name.h"

namespace redlock::cli {

Json holder(const std::optional<admin::HolderInfo>& who) {
  if (!who) return nullptr;
  const auto since = std::chrono::duration_cast<std::chrono::milliseconds>(who->since.time_since_epoch());
  Json json = {{"host", text_or_null(who->host)}, {"program", text_or_null(who->program)},
               {"pid", who->process_id},          {"since", utc_time(since)},
               {"held_ms", age(*who).count()},    {"note", text_or_null(who->note)}};
  if (const std::string value = shown_value(*who); !value.empty()) json["value"] = value;
  return json;
}

Json holders(const std::vector<admin::Holder>& all) {
  Json array = Json::array();
  for (const admin::Holder& holder : all)
    array.push_back({{"token", holder.token},
                     {"permit", holder.permit == 0 ? Json(nullptr) : Json(holder.permit)},
                     {"time_left_ms", holder.time_left.count()},
                     {"holder", cli::holder(holder.info)}});
  return array;
}

Json reports(const std::vector<NodeReport>& nodes) {
  Json array = Json::array();
  for (const NodeReport& node : nodes)
    array.push_back({{"node", node.node},
                     {"vote", identifier(to_string(node.vote))},
                     {"ms", in_milliseconds(node.elapsed)},
                     {"error", text_or_null(why(node.cause, node.text))}});
  return array;
}

Json node_key(const admin::NodeKey& key) {
  return {{"node", key.node},
          {"state", identifier(to_string(key.state))},
          {"owner", text_or_null(printable(key.owner))},
          {"type", text_or_null(printable(key.type))},
          {"time_left_ms", time_or_null(key.time_left)},
          {"ms", in_milliseconds(key.elapsed)},
          {"error", text_or_null(why(key.cause, key.text))}};
}

std::string lease_json(std::string_view name, std::string_view token, std::chrono::milliseconds validity,
                       const std::vector<NodeReport>& nodes, std::optional<std::uint64_t> fence) {
  Json json = {{"name", std::string(name)},
               {"token", std::string(token)},
               {"validity_ms", validity.count()},
               {"nodes", reports(nodes)}};
  if (fence) json["fencing_token"] = *fence;
  return line(json);
}

std::string why(Cause cause, std::string_view text) {
  if (cause == Cause::none) return printable(text);
  if (text.empty()) return std::string(to_string(cause));
  return fmt::format("{}: {}", to_string(cause), printable(text));
}

}  // namespace redlock::cli
