#include "agent/server/base/ticket_text.h"

#include <cstddef>

#include "agent/server/base/digest.h"
#include "lock/core/base/fields.h"
#include "lock/core/base/hex.h"

namespace redlock::agent {

std::string ticket_text(const keeper::Ticket& ticket, const std::string& id,
                        const keeper::Leases::Request& request) {
  constexpr std::size_t kChecksumDigits = 16;
  std::string text = std::to_string(ticket.fencing) + '.';
  for (const Token token : ticket.tokens) text += token.to_string() + '.';
  std::string covered = text + std::to_string(static_cast<int>(request.sharing)) + '.' + core::hex(id);
  for (const LockName& name : request.names) covered += '.' + core::hex(name.str());
  return text + digest(covered, EVP_sha256()).substr(0, kChecksumDigits);
}

std::optional<keeper::Ticket> read_ticket(std::string_view text, const std::string& id,
                                          const keeper::Leases::Request& request) {
  keeper::Ticket ticket;
  if (text.empty()) return ticket;
  std::string_view rest = text;
  ticket.fencing = core::parse_number<core::Fencing>(core::take_field(rest, '.')).value_or(-1);
  while (ticket.tokens.size() < request.names.size()) {
    const Token token = Token::parse(core::take_field(rest, '.')).value_or(Token{});
    if (token == Token{}) return std::nullopt;
    ticket.tokens.push_back(token);
  }
  if (ticket.fencing < 0 || ticket_text(ticket, id, request) != text) return std::nullopt;
  return ticket;
}

}  // namespace redlock::agent
