// The text of a ticket (keeper/locks/ticket.h): its fencing token, its tokens and a checksum, separated by
// dots. Agents of all versions must read it. The checksum only catches mistakes, such as a reader's ticket in
// a request for an exclusive lock.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "agent/keeper/locks/leases.h"

namespace redlock::agent {

std::string ticket_text(const keeper::Ticket& ticket, const std::string& id,
                        const keeper::Leases::Request& request);
// Returns an empty ticket for an empty text, and none unless the text was made for this request.
std::optional<keeper::Ticket> read_ticket(std::string_view text, const std::string& id,
                                          const keeper::Leases::Request& request);

}  // namespace redlock::agent
