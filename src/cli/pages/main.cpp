// redlock_pages: writes the table of options into the pages under docs/, or checks that it is there. The
// pages are files of the repository, so that people can read them without a build.
//
//   redlock_pages DOCS           brings the pages up to date
//   redlock_pages --check DOCS   names the pages that are out of date; exit code 1 if there are any
#include <fmt/format.h>

#include <array>
#include <exception>
#include <fstream>
#include <iterator>
#include <stdexcept>
#include <string>

#include "cli/pages/pages.h"

namespace redlock::cli {

std::string with_part(const std::string& page, std::string_view begin, std::string_view end,
                      const std::string& content) {
  const std::size_t first = page.find(fmt::format("{}\n", begin));
  const std::size_t last = first == std::string::npos ? first : page.find(fmt::format("{}\n", end), first);
  if (last == std::string::npos) throw std::runtime_error(fmt::format("'{}' or '{}' is missing", begin, end));
  const std::size_t from = first + begin.size() + 1;
  return page.substr(0, from) + content + page.substr(last);
}

namespace {

struct Page {
  const char* path;
  std::string (*updated)(const std::string& page);
};

constexpr std::array kPages{Page{"reference/commands.md", commands_page},
                            Page{"reference/settings.md", settings_page}, Page{"man/redlock.1", manual_page},
                            Page{"redlock.conf", sample_file}};

std::string read(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  if (!file) throw std::runtime_error("cannot read it");
  return {std::istreambuf_iterator<char>(file), {}};
}

// Brings the page up to date. With `check`, changes nothing and returns false if the page is out of date.
bool update(const std::string& directory, const Page& page, bool check) {
  const std::string path = fmt::format("{}/{}", directory, page.path);
  try {
    const std::string before = read(path);
    const std::string after = page.updated(before);
    if (before == after) return true;
    if (check) return false;
    std::ofstream file(path, std::ios::binary);
    if (!(file << after).flush()) throw std::runtime_error("cannot write it");
    return true;
  } catch (const std::exception& error) {
    throw std::runtime_error(fmt::format("{}: {}", path, error.what()));
  }
}

int pages(const std::string& directory, bool check) {
  int outdated = 0;
  for (const Page& page : kPages) {
    if (update(directory, page, check)) continue;
    fmt::print(stderr, "{0}/{1} does not match the texts in src/cli; run: redlock_pages {0}\n", directory,
               page.path);
    ++outdated;
  }
  return outdated == 0 ? 0 : 1;
}

}  // namespace

}  // namespace redlock::cli

int main(int argc, char** argv) {
  const bool check = argc == 3 && std::string_view(argv[1]) == "--check";
  if (argc != 2 && !check) {
    fmt::print(stderr, "usage: redlock_pages [--check] DOCS\n");
    return 64;
  }
  try {
    return redlock::cli::pages(argv[argc - 1], check);
  } catch (const std::exception& error) {
    fmt::print(stderr, "redlock_pages: {}\n", error.what());
    return 70;
  }
}
