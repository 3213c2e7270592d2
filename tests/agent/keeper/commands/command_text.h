// Commands and replies as short texts, for tables of tests.
#pragma once

#include <iterator>
#include <sstream>
#include <string>
#include <vector>

#include "agent/keeper/commands/transaction.h"

namespace redlock::keeper {

inline Arguments words_of(const std::string& text) {
  std::istringstream words(text);
  return {std::istream_iterator<std::string>(words), {}};
}

// Commands are separated by ";".
inline std::vector<Arguments> commands_of(const std::string& script) {
  std::vector<Arguments> commands;
  std::istringstream text(script);
  for (std::string command; std::getline(text, command, ';');) commands.push_back(words_of(command));
  return commands;
}

// Of an error, only the code is given.
inline std::string text_of(const Reply& reply) {
  using Kind = Reply::Kind;
  if (reply.kind == Kind::nil) return "nil";
  if (reply.kind == Kind::integer) return std::to_string(reply.number);
  if (reply.is_error()) return reply.text.substr(0, reply.text.find(' '));
  if (reply.kind != Kind::array && reply.kind != Kind::map && reply.kind != Kind::pairs)
    return reply.text.empty() ? "''" : reply.text;
  std::string parts;
  for (const Reply& part : reply.parts) (parts += parts.empty() ? "" : " ") += text_of(part);
  if (reply.kind == Kind::pairs) return '(' + parts + ')';
  return reply.kind == Kind::map ? '{' + parts + '}' : '[' + parts + ']';
}

}  // namespace redlock::keeper
