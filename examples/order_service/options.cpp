#include "options.h"

#include <getopt.h>

#include <sstream>
#include <stdexcept>

#include "number.h"

namespace shop {
namespace {

int needed(const std::string& text, int most) {
  const auto value = number(text, 0, most);
  if (!value) throw std::invalid_argument("'" + text + "' is not a number from 0 to " + std::to_string(most));
  return static_cast<int>(*value);
}

void listen_at(Options& options, const std::string& address) {
  const auto colon = address.rfind(':');
  if (colon == std::string::npos || colon == 0) throw std::invalid_argument("--listen needs HOST:PORT");
  options.host = address.substr(0, colon);
  options.port = needed(address.substr(colon + 1), 65535);
}

void take_away(Safeguards& with, const std::string& names) {
  std::istringstream list(names);
  for (std::string wanted; std::getline(list, wanted, ',');) {
    bool found = false;
    for (const auto& [name, is_on] : kSafeguardNames) {
      if (name != wanted) continue;
      with.*is_on = false;
      found = true;
    }
    if (!found) throw std::invalid_argument("there is no safeguard '" + wanted + "'");
  }
}

}  // namespace

Options options(int argc, char** argv) {
  const option known[] = {
      {"database", required_argument, nullptr, 'd'}, {"listen", required_argument, nullptr, 'l'},
      {"without", required_argument, nullptr, 'w'},  {"demo", no_argument, nullptr, 'D'},
      {"pause", required_argument, nullptr, 'P'},    {"wait", required_argument, nullptr, 'W'},
      {"stock", required_argument, nullptr, 's'},    {"help", no_argument, nullptr, 'h'},
      {"strict-order", no_argument, nullptr, 'S'},   {nullptr, 0, nullptr, 0}};
  Options options;
  for (int found = 0; (found = getopt_long(argc, argv, "", known, nullptr)) != -1;) {
    switch (found) {
      case 'd':
        options.database = optarg;
        break;
      case 'l':
        listen_at(options, optarg);
        break;
      case 'w':
        take_away(options.with, optarg);
        break;
      case 'D':
        options.demo = true;
        break;
      case 'P':
        options.pause = std::chrono::milliseconds(needed(optarg, 10000));
        break;
      case 'W':
        options.wait = std::chrono::milliseconds(needed(optarg, 10000));
        break;
      case 's':
        options.stock = optarg;
        break;
      case 'S':
        options.strict_order = true;
        break;
      case 'h':
        options.help = true;
        return options;
      default:
        throw std::invalid_argument("wrong options");  // getopt has said which
    }
  }
  options.init = optind == argc - 1 && std::string(argv[optind]) == "init";
  if (optind != argc && !options.init)
    throw std::invalid_argument("'" + std::string(argv[optind]) + "' is unknown");
  if (options.database.empty()) throw std::invalid_argument("--database is missing");
  return options;
}

}  // namespace shop
