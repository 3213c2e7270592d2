// Splits a list of nodes into its entries. split_node_urls() returns their texts; the program also accepts hosts
// without redis://, and needs to know how they were written.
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
