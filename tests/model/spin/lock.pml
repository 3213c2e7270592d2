/* One lock on a fixed set of nodes: quorum, settling, renewal while nodes settle, readers, permits and reservations.
 * The rule numbers refer to docs/internals/protocol.md.
 *
 *   spin -run -m1000000 lock.pml                            checks mutual exclusion, and prints "errors: 0"
 *   spin -DBUG=SHORT_SETTLING -Dhidden= -run -bfs lock.pml  finds the shortest history in which this bug violates it
 *   spin -DBUG=SHORT_SETTLING -t -T -B lock.pml             prints that history
 *
 * Parameters must precede -run. If spin reports "max search depth too small", raise -m.
 *
 * Time advances in ticks, and every timer counts the ticks that remain. Any number of steps fit between two ticks, and
 * no step is ever forced to happen. That covers pauses, crashes, partitions, and delayed or lost messages. */

/* ---- Parameters */

#ifndef NODES
#define NODES 3
#endif
#ifndef FAULTY
#define FAULTY 1 /* this many nodes can lose their data, at any time and any number of times */
#endif
#ifndef DIVERGENT
#define DIVERGENT 1 /* this many nodes can assign a permit that differs from the one the majority assigns */
#endif
#ifndef RESERVING
#define RESERVING 0 /* this many nodes reserve a permit that another client has */
#endif
#ifndef TTL
#define TTL 2 /* in ticks; also max_ttl */
#endif
#ifndef CLIENTS
#define CLIENTS 2
#endif
#ifndef WANTS
#define WANTS EXCLUSIVE, EXCLUSIVE /* one share for each client */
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
  TIMED_FROM_REPLY,    /* S2:  the TTL starts when the quorum is reached, not at T0 */
  MIXED_ROUNDS,        /* S3:  votes from earlier rounds count toward an extension */
  SMALL_QUORUM,        /* S6:  the quorum is one node too small */
  SHORT_SETTLING,      /* S7:  settling is one tick too short */
  CHECK_BEFORE_VOTE,   /* S7:  the check precedes the vote */
  READER_JOINS_WRITER, /* S10: a node grants read access despite an exclusive lock */
  COUNT_OTHER_PERMIT,  /* S10: a vote for permit 2 counts toward permit 1 */
  RESERVATION_VOTES,   /* S10: a new reservation counts as a vote */
  PROMOTE_EARLY,       /* S10: a reservation becomes a share although an earlier entry remains */
  RENEW_WITHOUT_VOTE,  /* S12: a settling node renews a vote that it never cast, or that has expired */
  RENEW_VALID_AT_SEND, /* S12: the earlier vote need only be valid when the request is sent */
  RENEW_OTHER_PERMIT   /* S12: a vote for permit 2 renews permit 1 */
}

/* ---- State */

mtype = { EXCLUSIVE, READ, PERMIT1, PERMIT2, HEALTHY, SETTLING }

typedef Link {          /* between one client and one node */
  mtype share = NONE;   /* node:    the client's entry in the lock's key */
  byte key;             /*          the timer of that entry */
  byte behind;          /*          one bit for each client that had the permit when this entry reserved it */
  mtype granted = NONE; /* network: the reply to the vote, which names a share */
  mtype checked = NONE; /*          the reply to the check: HEALTHY or SETTLING */
  byte vote;            /* client:  the timer of the node's latest vote */
  bool counted;         /*          that vote belongs to the current round */
  bool valid_at_send    /*          used only by RENEW_VALID_AT_SEND */
}
typedef Client {
  byte round; /* expires at T0 + ttl of the current round */
  byte lease; /* the client holds its share until this timer expires */
  Link to[NODES]
}
Client client[CLIENTS];
mtype wants[CLIENTS] = { WANTS };
bool unmarked[NODES]; /* redlock:guard is missing */
byte settling[NODES]; /* the timer of redlock:settling */
hidden byte i, count, rivals; /* scratch variables; -bfs needs -Dhidden= because it does not support this keyword */

#define link client[c].to[n]
#define QUORUM (BUG == SMALL_QUORUM -> NODES / 2 : NODES / 2 + 1)
#define HOLDS(c) (client[c].lease > 0)
#define IS_PERMIT(s) (s == PERMIT1 || s == PERMIT2)
#define COMPATIBLE(a, b) (a == READ && b == READ || IS_PERMIT(a) && IS_PERMIT(b) && a != b)
#define COUNT_DOWN(timer) timer = (timer > 0 -> timer - 1 : 0)

/* ---- Properties, checked whenever a vote of node n gives client c a quorum */

/* Goals show that the model is not vacuous: spin must find a history that reaches each one. */
#define GRANTED true
#define RENEWED (link.checked == SETTLING && count == QUORUM)
#define PROMOTED (link.behind != 0 && count == QUORUM)
#define SHARED (HOLDS(0) && HOLDS(1))

inline check_properties() {
  for (i : 0 .. CLIENTS - 1) {
    assert(i == c || !HOLDS(i) || COMPATIBLE(wants[i], wants[c])) /* S1 and S10 */
  }
  assert(!GOAL)
}

/* ---- Clients */

inline begin_round() {
  printf("client %d begins a round\n", c);
  for (n : 0 .. NODES - 1) {
    link.granted = NONE; link.checked = NONE;
    link.counted = BUG == MIXED_ROUNDS && link.counted;
    link.valid_at_send = BUG == RENEW_VALID_AT_SEND && link.vote > 0
  }
  client[c].round = TTL
}

/* A leftover key could only block other clients, so the worst case is that all keys are deleted at once. */
inline release() {
  printf("client %d releases\n", c);
  for (n : 0 .. NODES - 1) {
    link.share = NONE; link.key = 0; link.behind = 0;
    link.granted = NONE; link.checked = NONE;
    link.vote = 0; link.counted = false; link.valid_at_send = false
  }
  client[c].round = 0; client[c].lease = 0
}

active [CLIENTS] proctype Caller() {
  byte c = _pid, n = NODES; /* loop variables start at their final value, so that they add no states */
  do
  :: d_step { !HOLDS(c) && client[c].round == 0 -> begin_round() } /* acquire */
  :: d_step { HOLDS(c) && client[c].round < TTL -> begin_round() } /* extend */
  :: d_step { client[c].round > 0 -> release() }
  od
}

/* ---- Requests: the node votes, the guard checks the node, and both replies arrive */

/* The entry expires at T0 + ttl, the earliest possible time. A refusal has the same effect as a lost request.
 * Holders and waiters both reserve permits. Only earlier entries block a client that has one for the permit. */
inline grant(s) {
  rivals = 0;
  for (i : 0 .. CLIENTS - 1) {
    rivals = rivals | (i != c && client[i].to[n].key > 0 && !COMPATIBLE(s, client[i].to[n].share)) << i
  }
  if
  :: n < RESERVING && IS_PERMIT(s) && link.share != s ->
       printf("node %d appends an entry for %e of client %d\n", n, s, c);
       for (i : 0 .. CLIENTS - 1) { client[i].to[n].behind = client[i].to[n].behind & ~(1 << c) }
       link.share = s; link.key = client[c].round; link.behind = rivals;
       rivals = (BUG == RESERVATION_VOTES -> 0 : rivals)
  :: n < RESERVING && IS_PERMIT(s) && link.share == s ->
       link.key = client[c].round;
       rivals = (BUG == PROMOTE_EARLY -> 0 : rivals & link.behind)
  :: else
  fi;
  if
  :: rivals == 0 || BUG == READER_JOINS_WRITER && s == READ ->
       link.share = s; link.key = client[c].round; link.granted = s;
       printf("node %d grants %e to client %d\n", n, link.share, c)
  :: else
  fi
}

/* A check that finds no mark discards the vote, so it has the same effect as a lost reply. */
inline check() {
  link.checked = (settling[n] > 0 -> SETTLING : HEALTHY);
  printf("client %d checks node %d: %e\n", c, n, link.checked)
}

#define MAY_RENEW (HOLDS(c) && (link.vote > 0 || link.valid_at_send || BUG == RENEW_WITHOUT_VOTE))

inline receive() {
  printf("client %d receives the replies of node %d\n", c, n);
  if
  :: (link.checked == HEALTHY || MAY_RENEW) && (link.granted == wants[c] || BUG == COUNT_OTHER_PERMIT) ->
       link.vote = client[c].round; link.counted = true;
       count = 0;
       for (i : 0 .. NODES - 1) { count = count + client[c].to[i].counted }
       if
       :: count >= QUORUM ->
            client[c].lease = (BUG == TIMED_FROM_REPLY -> TTL : client[c].round);
            printf("client %d holds %e\n", c, wants[c]);
            check_properties()
       :: else
       fi
  :: BUG == RENEW_OTHER_PERMIT && link.checked == HEALTHY && link.granted != wants[c] -> link.vote = client[c].round
  :: else
  fi;
  link.granted = NONE; link.checked = NONE
}

/* Until the node has voted in this round, the request can reach it at any time, even repeatedly. */
#define REQUESTED (link.vote < client[c].round && link.granted == NONE)
#define OTHER_PERMIT (wants[c] == PERMIT1 -> PERMIT2 : PERMIT1)

/* A node assigns any free permit to a new client. WANTS names the permit for which the client will get a majority. */
active [CLIENTS * NODES] proctype Connection() {
  byte c = _pid % CLIENTS, n = _pid / CLIENTS % NODES; /* one process for each pair */
  do
  :: d_step { REQUESTED -> grant(wants[c]) }
  :: d_step { REQUESTED && !HOLDS(c) && IS_PERMIT(wants[c]) && n < DIVERGENT -> grant(OTHER_PERMIT) }
  :: d_step { (link.granted != NONE || BUG == CHECK_BEFORE_VOTE) && link.checked == NONE && !unmarked[n] -> check() }
  :: d_step { link.granted != NONE && link.checked != NONE -> receive() }
  od
}

/* ---- Data loss */

active [FAULTY] proctype Node() {
  byte n = _pid % FAULTY;
  do
  :: d_step {
       printf("node %d loses its data\n", n);
       for (i : 0 .. CLIENTS - 1) { client[i].to[n].share = NONE; client[i].to[n].key = 0; client[i].to[n].behind = 0 }
       unmarked[n] = true; settling[n] = 0 }
  :: d_step { unmarked[n] ->
       printf("node %d is marked and starts settling\n", n);
       unmarked[n] = false; settling[n] = (BUG == SHORT_SETTLING -> TTL - 1 : TTL) }
  od
}

/* ---- Time */

active proctype Clock() {
  byte c = CLIENTS, n = NODES;
  do
  :: d_step {
       for (c : 0 .. CLIENTS - 1) {
         if
         :: client[c].lease == 1 || !HOLDS(c) && client[c].round == 1 -> release() /* an expired lease is never revived */
         :: else -> COUNT_DOWN(client[c].lease); COUNT_DOWN(client[c].round)
         fi;
         for (n : 0 .. NODES - 1) {
           COUNT_DOWN(link.vote); COUNT_DOWN(link.key);
           link.share = (link.key > 0 -> link.share : NONE); link.behind = (link.key > 0 -> link.behind : 0)
         }
       }
       for (n : 0 .. NODES - 1) { COUNT_DOWN(settling[n]) }
       printf("tick\n") }
  od
}
