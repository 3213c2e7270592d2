// Reads a scenario from its file: the steps, and for each the lines that it must lead to.
// tests/model/scenarios/README.md describes the format.
#pragma once

#include <string>
#include <vector>

namespace redlock::scenarios {

struct Step {
  int line = 0;
  std::vector<std::string> parts;     // joined by `;` in the file; run in one loop iteration
  std::vector<std::string> expected;  // these lines in this order, and no others
  std::vector<int> expected_lines;
};

struct Script {
  std::string path;
  std::vector<std::string> rules;
  std::vector<Step> steps;
};

// Throws std::runtime_error with file and line. A scenario that cannot be read must not pass as an empty one.
Script read_script(const std::string& path);

std::vector<std::string> words_of(const std::string& text);

}  // namespace redlock::scenarios
