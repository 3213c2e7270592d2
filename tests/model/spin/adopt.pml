/* A detached lease that is delivered to two adopters, any number of times (rule S15 in docs/internals/protocol.md).
 *
 *   spin -run adopt.pml                             checks mutual exclusion, and prints "errors: 0"
 *   spin -DBUG=RELEASE_UNLOCKS -run -bfs adopt.pml  finds the shortest history in which this bug violates it
 *   spin -DBUG=RELEASE_UNLOCKS -t -T -B adopt.pml   prints that history
 *
 * Time works as in lock.pml. That model shows that a quorum lock has one holder, so the adoption lock is a single timer
 * here. Removals can be delayed without limit. No node loses data, and nobody extends the lease by its token. */

#define NODES 3
#define QUORUM 2
#define TTL 2     /* of the adopters */
#define MAX_TTL 3 /* also the TTL of the first holder */
#ifndef BUG
#define BUG NONE
#endif
#ifndef GOAL
#define GOAL false
#endif

/* Each BUG is a control, and must lead to two holders. */
mtype = {
  NONE,
  NO_ADOPTION_LOCK,    /* knowing the token is enough */
  LEASE_OUTLASTS_LOCK, /* the lease stays valid without the adoption lock */
  RELEASE_UNLOCKS,     /* a release frees the adoption lock */
  SHORT_LOCK           /* the adoption lock's keys have no additional max_ttl */
}

typedef Adopter {
  byte lock;  /* the validity of its adoption lock */
  byte round; /* expires at T0 + ttl of the current round */
  byte votes; /* one bit for each node */
  byte lease
}
Adopter client[2];
byte lock_keys;            /* the timer of the adoption lock on the nodes */
byte key[NODES] = MAX_TTL; /* the timers of the lease's keys */
bool removing[NODES];      /* a removal is on its way */
bool was_detached;         /* by an adopter */

#define me client[c]
#define HOLDS(c) (client[c].lease > 0)
#define COUNT_DOWN(timer) timer = (timer > 0 -> timer - 1 : 0)

/* A goal, checked at each grant. */
#define ADOPTED_AGAIN was_detached

inline extend_lock() { me.lock = TTL; lock_keys = (BUG == SHORT_LOCK -> TTL : TTL + MAX_TTL) }
inline forget() { me.lock = 0; me.round = 0; me.votes = 0; me.lease = 0 }
inline remove_keys() { removing[0] = true; removing[1] = true; removing[2] = true }

active [2] proctype Caller() {
  byte c = _pid;
  do
  :: d_step { me.lock == 0 && (lock_keys == 0 || BUG == NO_ADOPTION_LOCK) ->
       printf("client %d gets the adoption lock\n", c); extend_lock(); me.round = TTL; me.votes = 0 }
  :: d_step { me.lock > 0 -> printf("client %d extends the adoption lock\n", c); extend_lock() }
  :: d_step { HOLDS(c) -> printf("client %d begins an extension\n", c); me.round = TTL; me.votes = 0 }
  :: d_step { me.lock > 0 ->
       printf("client %d detaches, or gives up\n", c); was_detached = was_detached || HOLDS(c); forget(); lock_keys = 0 }
  :: d_step { HOLDS(c) ->
       printf("client %d releases\n", c); forget(); remove_keys(); lock_keys = (BUG == RELEASE_UNLOCKS -> 0 : lock_keys) }
  od
}

/* Only a holder recreates a missing key. */
inline vote(c) {
  client[c].round > 0 && (key[n] > 0 || HOLDS(c)) ->
  printf("node %d votes for client %d\n", n, c);
  key[n] = (key[n] > client[c].round -> key[n] : client[c].round);
  client[c].votes = client[c].votes | 1 << n;
  if
  :: client[c].votes != 1 << n -> client[c].lease = client[c].round; assert(!HOLDS(1 - c)); assert(!GOAL)
  :: else
  fi
}

active [NODES] proctype Node() {
  byte n = _pid % NODES;
  do
  :: d_step { vote(0) }
  :: d_step { vote(1) }
  :: d_step { removing[n] -> printf("node %d removes the key\n", n); removing[n] = false; key[n] = 0 }
  od
}

/* Any other client could acquire the lock now. */
active proctype Rival() {
  do
  :: d_step { (key[0] == 0) + (key[1] == 0) + (key[2] == 0) >= QUORUM -> assert(!HOLDS(0) && !HOLDS(1)) }
  od
}

active proctype Clock() {
  byte c = 2, n = NODES;
  do
  :: d_step {
       for (c : 0 .. 1) {
         if
         :: me.lease == 1 || HOLDS(c) && me.lock == 1 && BUG != LEASE_OUTLASTS_LOCK -> forget(); remove_keys()
         :: !HOLDS(c) && me.lock == 1 -> forget()
         :: else -> COUNT_DOWN(me.lock); COUNT_DOWN(me.round); COUNT_DOWN(me.lease)
         fi
       }
       for (n : 0 .. NODES - 1) { COUNT_DOWN(key[n]) }
       COUNT_DOWN(lock_keys);
       printf("tick\n") }
  od
}
