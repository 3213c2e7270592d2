#include "lock/client/interface/reports.h"

#include <algorithm>

namespace redlock::client {

void note(Messages& messages, core::Node node, std::string_view text) {
  if (text.empty()) return;
  const auto former =
      std::find_if(messages.begin(), messages.end(), [&](const auto& item) { return item.first == node; });
  if (former == messages.end()) {
    messages.emplace_back(node, text);
  } else {
    former->second = text;
  }
}

void note(Messages& messages, core::Node node, const core::Reply& reply, std::string_view text) {
  if (reply.is_vote() && !messages.empty())
    std::erase_if(messages, [&](const auto& item) { return item.first == node; });
  if (!text.empty()) note(messages, node, text);
}

std::vector<NodeReport> Reports::list() const {
  std::vector<NodeReport> out;
  if (!labels_) return out;
  out.reserve(labels_->size());
  for (std::size_t i = 0; i < labels_->size(); ++i) {
    const core::Node node = core::node_at(static_cast<int>(i));
    const core::NodeAnswer answer = votes_.answer(node);
    NodeReport& report = out.emplace_back();
    report.node = (*labels_)[i];
    report.vote = votes_.vote(node);
    report.cause = answer.cause;
    report.elapsed = answer.elapsed;
    // An unverified node may have reported a key's TTL, which would read as the time until the node votes.
    if (answer.time_left >= core::Millis{0} && answer.cause != Cause::unverified)
      report.time_left = answer.time_left;
    for (const auto& [sender, text] : messages_)
      if (sender == node) report.text = text;
  }
  return out;
}

}  // namespace redlock::client
