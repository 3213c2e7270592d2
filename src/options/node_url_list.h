// Splits a list of nodes into its entries. The public split_node_urls() returns only their texts. The program `redlock`
// also accepts hosts without redis://, and for that it needs to know which separators surround an entry.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace redlock::options {

struct ListEntry {
  std::string text;            // may be empty, or no URL
  bool between_commas = true;  // an end of the list counts as a comma
};

std::vector<ListEntry> list_entries(std::string_view list);

}  // namespace redlock::options
