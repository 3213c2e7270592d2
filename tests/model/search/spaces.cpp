// The comment of each space says what happens in it. Unless it says otherwise, there are three nodes and the
// clients A and B, each of which calls once for the same lock.
#include "tests/model/search/spaces.h"

namespace redlock::search {

namespace {

std::vector<Space> without_queue() {
  return {
      // This is the smallest space. Nothing fails.
      {"short", true, "--ticks 3", 64503, 16},
      // A connection breaks.
      {"break", false, "--ticks 3 --breaks 1", 348019, 17},
      // A vote times out.
      {"timeout", true, "--ticks 3 --timeouts 1", 415542, 20},
      // Nothing fails, but a run lasts five ticks instead of three.
      {"calls", false, "--ticks 5", 626537, 21},
      // A lease is extended.
      {"extension", false, "--watchdogs 1 --ticks 4", 700136, 31},
      // The replies to an extension come after the client has stopped waiting for them.
      {"late-extension", false, "--watchdogs 1 --timeouts 2 --ticks 3", 2940621, 27},
      // A releases the lock and takes it a second time.
      {"again", false, "--calls 2,1 --ticks 3", 731017, 26},
      // A lease passes to another caller of the same client, or is released again with its token.
      {"cohort", true, "--prompt --passes 2 --ticks 4", 45679, 17},
      // The same with a watchdog, while a node loses its data.
      {"cohort-loss", false,
       "--guard --prompt --passes 1 --watchdogs 1 --ticks 4 --losses 1 --loss-kinds resync "
       "--repaired-at-once",
       1583749, 26},
      // One node loses its data.
      {"loss", false, "--guard --prompt --ticks 6 --losses 1", 864063, 21},
      // All nodes lose their data at once.
      {"outage", false, "--guard --prompt --ticks 5 --outages 1", 823277, 19},
      // Several nodes lose their data one after the other. Each begins to settle at once.
      {"losses", false, "--guard --prompt --ticks 5 --losses 3 --loss-kinds resync --repaired-at-once",
       1684807, 20},
      // A node loses its data and settles. A third party, a client outside the model, tells it to settle
      // again.
      {"alarm", false, "--guard --prompt --ticks 5 --losses 1 --loss-kinds flush --alarms 1", 1975186, 19},
      // A node's clock jumps.
      {"clock", false, "--guard --prompt --ticks 5 --jumps 1", 177359, 18},
      // A node loses its data, and answers come late.
      {"late-answers", false, "--guard --ticks 4 --losses 1 --loss-kinds resync", 1294727, 21},
      // A node loses its data, and a broken connection delivers requests late.
      {"late-requests", true, "--guard --prompt --ticks 4 --breaks 1 --losses 1 --loss-kinds resync,flush",
       641894, 18},
      // A node loses its data while a lease is extended.
      {"healing", false, "--guard --prompt --watchdogs 1 --ticks 5 --losses 1 --loss-kinds resync", 1324552,
       26},
      // All nodes lose their data while a lease is extended, and renew its votes.
      {"renewal", false,
       "--guard --prompt --watchdogs 1 --ticks 6 --outages 1 --loss-kinds flush --repaired-at-once", 2552803,
       31},
      // A node loses its data. Only the clients A and B make it settle, and no third party.
      {"watched", false, "--guard --prompt --alone --ticks 5 --losses 1 --looks 1", 3746522, 22},
      // A node's clock jumps. Only the clients A and B make the node settle, and no third party.
      {"clock-repaired", false, "--guard --prompt --alone --ticks 5 --jumps 1 --looks 1", 2770373, 20},
      // A and B were idle for an hour. A node loses its data.
      {"silent", false, "--guard --prompt --silent 3 --ticks 5 --losses 1", 469726, 18},
      // A and B were idle for an hour. A node's clock jumps.
      {"silent-clock", false, "--guard --prompt --silent 3 --ticks 5 --jumps 1", 1028996, 18},
      // A node loses its data between a vote and the check that follows it.
      {"apart", false,
       "--guard --prompt --apart --keep --ticks 4 --losses 1 --loss-kinds flush --repaired-at-once", 4961209,
       22},
      // A node loses its data. There are three clients.
      {"three", false,
       "--guard --prompt --keep --calls 1,1,1 --ticks 4 --losses 1 --loss-kinds resync --repaired-at-once",
       4819466, 19},
  };
}

std::vector<Space> with_queue_or_readers() {
  return {
      // A and B use the wait queue, on two nodes.
      {"line-two", false, "--line --prompt --nodes 2 --ticks 4", 2036228, 28},
      // A and B use the wait queue, on three nodes.
      {"line-three", false, "--line --prompt --ticks 2", 100258, 14},
      // A and B use the wait queue, on four nodes.
      {"line-four", true, "--line --prompt --nodes 4 --ticks 1", 30144, 16},
      // Hand-over messages are lost or arrive twice.
      {"line-notices", true, "--line --held --prompt --nodes 2 --ticks 3 --hushes 1 --echoes 1", 94837, 24},
      // The holder or the first waiter dies.
      {"line-death", false, "--line --held --prompt --nodes 2 --ticks 4 --deaths 1", 722621, 25},
      // A node loses its data. The holder's extension sets the key again while another client waits.
      {"line-healing", false,
       "--line --held --guard --prompt --watchdogs 1 --ticks 4 --losses 1 --loss-kinds resync "
       "--repaired-at-once",
       2675069, 34},
      // A lease that came from the queue passes to another caller of the same client.
      {"line-cohort", false, "--line --prompt --nodes 2 --ticks 3 --passes 1", 116600, 27},
      // Two readers and a writer.
      {"readers", false, "--calls 1,1,1 --readers 3 --ticks 3", 2113159, 20},
      // Two readers wait in the queue. A writer also tries to take the lock, but does not enter the queue.
      {"readers-line", true, "--calls 1,1,1 --readers 3 --line --prompt --nodes 2 --ticks 3", 492133, 29},
      // A node loses its data. The extension sets a reader's share again.
      {"readers-healing", false,
       "--readers 1 --guard --prompt --watchdogs 1 --ticks 5 --losses 1 --loss-kinds resync", 1324552, 26},
      // A client stops waiting, and the request that removes its queue entry arrives late.
      {"line-leave", true, "--line --prompt --nodes 2 --ticks 3 --cancels 1", 198966, 27},
  };
}

}  // namespace

const std::vector<Space>& spaces() {
  static const std::vector<Space> all = [] {
    auto spaces = without_queue();
    for (const Space& space : with_queue_or_readers()) spaces.push_back(space);
    return spaces;
  }();
  return all;
}

}  // namespace redlock::search
