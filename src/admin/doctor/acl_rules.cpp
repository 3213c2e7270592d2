#include "admin/doctor/acl_rules.h"

#include <algorithm>

namespace redlock::admin {

bool allowed_by_rules(std::string_view rules, std::string_view command,
                      const std::vector<std::string_view>& categories) {
  bool allowed = false;
  while (!rules.empty()) {
    const auto end = std::min(rules.find(' '), rules.size());
    const std::string_view rule = rules.substr(0, end);
    rules.remove_prefix(std::min(end + 1, rules.size()));
    if (rule.size() < 2 || (rule[0] != '+' && rule[0] != '-')) continue;
    std::string_view what = rule.substr(1);
    bool concerns = what == command;
    if (what[0] == '@') {
      what.remove_prefix(1);
      concerns = what == "all" || std::find(categories.begin(), categories.end(), what) != categories.end();
    }
    if (concerns) allowed = rule[0] == '+';
  }
  return allowed;
}

}  // namespace redlock::admin
