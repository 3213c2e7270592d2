// The commands of chaos_proxy, which simulates a bad network between the clients and one Redis node. Each
// line of its standard input is a command. A line is parsed completely before anything changes.
//
//   [listener N] delay up|down|both US [JITTER_US]     delay every byte by this time, and keep the order
//   [listener N] loss up|down|both PERCENT STALL_US    stall this share of the reads, and all later ones
//   [listener N] throttle up|down|both BYTES_PER_S     limit the rate; 0: no limit
//   [listener N] hold up|down|both                     keep all bytes, and deliver them when healed
//   [listener N] drop up|down|both                     discard all bytes; heal resets affected connections
//   [listener N] truncate up|down|both BELOW           cut each connection at a random length below this
//   [listener N] refuse                                reset new connections
//   [listener N] reset                                 reset the open connections, once
//   [listener N] half-open                             close the server's ends without telling the clients
//   [listener N] heal                                  end all faults; keep the delay that `usual` set
//   usual US JITTER_US                                 set the normal delay of each direction
//   move HOST:PORT                                     connect new clients to this server
//   counters                                           change nothing
//
// `up` is the direction from the clients to the node, `down` the direction back. A listener is a port of the
// proxy, one for each client process. Listeners are numbered from 0. Without a number, the command applies to
// all listeners. Every answer is one line of JSON with the counters.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "proxy/listener.h"

namespace redlock::chaos {

struct Proxy {
  std::vector<std::unique_ptr<Listener>> listeners;
  std::array<Conditions, 2> usual{};
  Counters counters;
};

// Executes one line and returns the answer, without a line end.
std::string obey(Proxy& proxy, const std::string& line);

// Parses a numeric IPv4 address and a port, such as "127.0.0.1:6379". Returns false if `text` is something
// else.
bool read_address(const std::string& text, sockaddr_in& out);

}  // namespace redlock::chaos
