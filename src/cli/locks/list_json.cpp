#include "cli/locks/list_json.h"

#include "cli/display/json_values.h"
#include "cli/system/text.h"

namespace redlock::cli {

namespace {

Json shown_names(const std::vector<std::string>& all) {
  Json array = Json::array();
  for (const std::string& name : all) array.push_back(visible(name));
  return array;
}

Json lock_json(const HeldLock& lock) {
  return {{"name", visible(lock.name)},
          {"owner", visible(lock.token)},
          {"time_left_ms", time_or_null(lock.left)},
          {"holder", lock.holders.empty() ? holder(lock.holder) : Json(nullptr)},
          {"waiting", lock.waiting ? Json(*lock.waiting) : Json(nullptr)},
          {"holders", holders(lock.holders)}};
}

}  // namespace

// Each lock becomes text at once. As one tree of JSON values, a million locks would take more than a gigabyte.
std::string list_json(const HeldLocks& seen, const admin::FoundLocks& found) {
  std::string text = R"({"locks":[)";
  for (const HeldLock& lock : seen.locks) {
    text += line(lock_json(lock));
    text.back() = ',';
  }
  if (!seen.locks.empty()) text.pop_back();
  const std::string rest = line({{"complete", found.complete},
                                 {"faulty", shown_names(seen.faulty)},
                                 {"unclear", shown_names(seen.unclear)},
                                 {"nodes", reports(found.nodes)}});
  text += "],";
  text.append(rest, 1);  // without its opening brace
  return text;
}

}  // namespace redlock::cli
