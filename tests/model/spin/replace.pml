/* `redlock replace` exchanges one of three nodes while two clients compete for an exclusive lock (rules S11 and S12 of
 * docs/internals/protocol.md). Read lock.pml first: time and faults work the same way. That model interleaves the vote,
 * the check and the reply, so this one can treat a request as a single step.
 *
 *   spin -run replace.pml                                  checks mutual exclusion, and prints "errors: 0"
 *   spin -DBUG=SHORT_WAIT -Dhidden= -run -bfs replace.pml  finds the shortest history in which this bug violates it
 *   spin -DBUG=SHORT_WAIT -t -T -B replace.pml             prints that history
 *
 * Two cases in docs/reference/limitations.md are assumed not to occur: the old node keeps its data once it has
 * left, and a starting client finds the node list on some node. */

/* ---- Parameters */

#define OLD 0 /* nodes 1 and 2 stay */
#define NEW 3
#define NODES 4
#define QUORUM 2
#ifndef FAULTY
#define FAULTY 1 /* nodes 0 to FAULTY - 1 can lose their data, any number of times */
#endif
#ifndef OUTDATED
#define OUTDATED 1 /* this many of the two clients are configured with OLD, and the others with NEW */
#endif
#ifndef TTL
#define TTL 2 /* in ticks; also max_ttl */
#endif
#ifndef BUG
#define BUG NONE
#endif
#ifndef GOAL
#define GOAL false
#endif

/* Each BUG is a control: it breaks one rule, and must lead to two holders. The correct protocol has BUG == NONE. */
mtype = {
  NONE,
  EARLY_VOTES,        /* S11: a client counts votes before it has read the node list */
  NEW_VOTES_EARLY,    /* S11: the new node votes as soon as the old one is leaving */
  NO_QUARANTINE,      /* S11: the old node is not quarantined */
  SHORT_WAIT,         /* S11: the wait is one tick too short */
  RENEW_WITHOUT_LIST, /* S12: a client renews a vote without rereading the node list */
  OLD_KEEPS_LIST,     /* S12: the change is recorded on a majority, but not on the old node */
  OLD_RESTARTS_EMPTY  /* the first assumption above does not hold */
}

/* ---- State */

/* The versions of the node list, in order. */
#define NO_LIST 0
#define BEFORE 1
#define LEAVING 2
#define AFTER 3

#define FOREVER 255 /* a timer that never expires */

typedef Client {
  byte list;        /* the newest version that the client has read; it may be arbitrarily stale */
  byte round;       /* expires at T0 + ttl of the current round */
  byte lease;
  byte vote[NODES]; /* the timer of each node's latest vote */
  byte key[NODES]   /* the timer of the client's key on each node */
}
Client client[2];
byte copy[NODES] = { BEFORE, BEFORE, BEFORE, NO_LIST }; /* each node's copy of the list */
byte settling[NODES];
bool old_has_left;
byte wait; /* the timer of `redlock replace` */
hidden byte i, count;

#define HOLDS(c) (client[c].lease > 0)
#define CONFIGURED(c, n) (n != (c < OUTDATED -> NEW : OLD))
#define ADMITS_NEW(list) (list == AFTER || BUG == NEW_VOTES_EARLY && list == LEAVING)
#define LISTED(n, list) (n == OLD -> list == BEFORE : (n == NEW -> ADMITS_NEW(list) : list != NO_LIST))
#define COUNT_DOWN(timer) timer = (timer > 0 && timer != FOREVER -> timer - 1 : timer)

/* ---- Properties, checked whenever a vote of node n gives client c a quorum */

/* Goals show that the model is not vacuous: spin must find a history that reaches each one. */
#define NEW_VOTES (n == NEW && count == QUORUM)
#define OLD_RENEWS (n == OLD && count == QUORUM && settling[OLD] > 0)
#define OUTDATED_CLIENT_LOCKS (c < OUTDATED && client[c].list == AFTER)

inline check_properties() {
  assert(!HOLDS(1 - c)); /* S1 */
  assert(!GOAL)
}

/* ---- The operator's command */

inline store(n, version) {
  copy[n] = version;
  printf("node %d stores version %d of the list\n", n, copy[n])
}

active proctype Replace() {
  d_step { store(1, LEAVING) }
  d_step { store(2, LEAVING) }
  /* The command repeats these two steps until it sees that both have taken effect. */
  do
  :: d_step { copy[OLD] != LEAVING && BUG != OLD_KEEPS_LIST -> store(OLD, LEAVING) }
  :: d_step { BUG != NO_QUARANTINE -> settling[OLD] = FOREVER; printf("node 0 is quarantined permanently\n") }
  :: atomic { (copy[OLD] == LEAVING || BUG == OLD_KEEPS_LIST) && (settling[OLD] == FOREVER || BUG == NO_QUARANTINE) ->
       old_has_left = true; wait = (BUG == SHORT_WAIT -> TTL - 1 : TTL);
       printf("replace starts waiting\n");
       break }
  od;
  atomic { wait == 0 -> store(NEW, AFTER) } /* clients spread this version */
}

/* ---- Clients */

inline release() {
  printf("client %d releases\n", c);
  for (i : 0 .. NODES - 1) { client[c].vote[i] = 0; client[c].key[i] = 0 }
  client[c].round = 0; client[c].lease = 0
}

active [2] proctype Caller() {
  byte c = _pid % 2;
  do
  :: d_step { client[c].round == 0 || HOLDS(c) && client[c].round < TTL -> /* acquire or extend */
       client[c].round = TTL; printf("client %d begins a round\n", c) }
  :: d_step { client[c].round > 0 -> release() }
  od
}

/* ---- Requests */

#define GRANTS (client[c].vote[n] < client[c].round && client[1 - c].key[n] == 0)
#define MAY_VOTE (LISTED(n, client[c].list) || BUG == EARLY_VOTES && client[c].list == NO_LIST)
/* A renewal rereads the list, so it depends on the node's own copy as well. */
#define MAY_RENEW (HOLDS(c) && client[c].vote[n] > 0 && (LISTED(n, copy[n]) || BUG == RENEW_WITHOUT_LIST))

inline count_vote() {
  printf("node %d votes for client %d\n", n, c);
  client[c].key[n] = client[c].round; client[c].vote[n] = client[c].round;
  count = 0;
  for (i : 0 .. NODES - 1) { count = count + (client[c].vote[i] == client[c].round) }
  if
  :: count >= QUORUM -> client[c].lease = client[c].round; printf("client %d holds the lock\n", c); check_properties()
  :: else
  fi
}

active [2 * NODES] proctype Connection() {
  byte c = _pid % 2, n = _pid / 2 % NODES; /* one process for each pair */
  do
  :: d_step { CONFIGURED(c, n) && GRANTS && MAY_VOTE && (settling[n] == 0 || MAY_RENEW) -> count_vote() }
  :: d_step { CONFIGURED(c, n) && client[c].list < copy[n] ->
       client[c].list = copy[n]; printf("client %d reads version %d of the list\n", c, copy[n]) }
  :: d_step { CONFIGURED(c, n) && client[c].list > copy[n] -> store(n, client[c].list) }
  od
}

/* ---- Data loss. Settling starts at once, which is the earliest possible time. */

active [FAULTY] proctype Node() {
  byte n = _pid % FAULTY;
  do
  :: d_step { n != OLD || !old_has_left || BUG == OLD_RESTARTS_EMPTY ->
       printf("node %d loses its data\n", n);
       client[0].key[n] = 0; client[1].key[n] = 0; copy[n] = NO_LIST; settling[n] = TTL }
  od
}

/* ---- Time */

active proctype Clock() {
  byte c = 2;
  do
  :: d_step {
       for (c : 0 .. 1) {
         if
         :: client[c].lease == 1 || !HOLDS(c) && client[c].round == 1 -> release()
         :: else -> COUNT_DOWN(client[c].lease); COUNT_DOWN(client[c].round)
         fi;
         for (i : 0 .. NODES - 1) { COUNT_DOWN(client[c].vote[i]); COUNT_DOWN(client[c].key[i]) }
       }
       for (i : 0 .. NODES - 1) { COUNT_DOWN(settling[i]) }
       COUNT_DOWN(wait); printf("tick\n") }
  od
}
