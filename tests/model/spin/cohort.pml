/* A lease that passes among the callers of a cohort, each with a fencing token from the grant's range (rules S5 and S14
 * in docs/internals/protocol.md).
 *
 *   spin -run cohort.pml                          checks mutual exclusion and the tokens' order, and prints "errors: 0"
 *   spin -DBUG=LOWEST_RANGE -run -bfs cohort.pml  finds the shortest history in which this bug violates one of them
 *   spin -DBUG=LOWEST_RANGE -t -T -B cohort.pml   prints that history
 *
 * Time works as in lock.pml. That model shows that grants do not overlap, so the lock's keys are a single timer here, and
 * one record serves all cohorts in turn. No node loses its counter. */

#define NODES 3
#define TTL 2
#define MAX_TOKEN 5
#define MAX_SKIPPED 2
#ifndef BUG
#define BUG NONE
#endif
#ifndef GOAL
#define GOAL false
#endif

/* Each BUG is a control, and must lead to two holders or to a token that does not increase. */
mtype = {
  NONE,
  PASS_REVEALED, /* S14: the lease passes on although a caller knows its token */
  PASS_RENEWS,   /* S2:  the next caller gets a whole TTL */
  LOWEST_RANGE,  /* S5:  the range begins at the smallest c - s, not at the q-th smallest */
  BEYOND_RANGE,  /* S5:  the lease passes on although the range is used up */
  RAISE_TO_FIRST /* S5:  a majority stores the beginning of the range instead of its end */
}

typedef Cohort {
  byte lease;
  byte last;     /* f, the end of the range */
  bool revealed; /* the present caller has read the token */
  bool leaked    /* an earlier one has */
}
Cohort cohort;
byte keys;
byte counter[NODES];
byte latest; /* the latest fencing token that a caller got */
#define NO_VOTE 255
byte high[NODES] = NO_VOTE, low[NODES] = NO_VOTE; /* c and c - s in each node's vote */

#define MIN(a, b) (a < b -> a : b)
#define MAX(a, b) (a > b -> a : b)
#define SMALLEST(v) MIN(MIN(v[0], v[1]), v[2])
#define QTH_SMALLEST(v) MAX(MIN(v[0], v[1]), MIN(MAX(v[0], v[1]), v[2]))
#define HOLDS (cohort.lease > 0)

/* A goal, checked whenever the lease passes on. */
#define RANGE_USED_UP (latest == cohort.last)

inline end_lease() { cohort.lease = 0; cohort.last = 0; cohort.revealed = false; cohort.leaked = false }
inline forget_votes() { for (i : 0 .. NODES - 1) { high[i] = NO_VOTE; low[i] = NO_VOTE }; i = 0 }

/* Proposals and hand-overs can advance each node's counter by a different step. */
inline vote(step) {
  keys == 0 && high[n] == NO_VOTE && counter[n] + step <= MAX_TOKEN ->
  counter[n] = counter[n] + step; high[n] = counter[n]; low[n] = counter[n] - MIN(step - 1, MAX_SKIPPED);
  printf("node %d votes with %d to %d\n", n, low[n], high[n])
}

/* The second round reaches every node but n. */
inline grant() {
  assert(!HOLDS); /* S1 */
  first = (BUG == LOWEST_RANGE -> SMALLEST(low) : QTH_SMALLEST(low));
  cohort.last = QTH_SMALLEST(high);
  for (i : 0 .. NODES - 1) {
    counter[i] = (i == n -> counter[i] : MAX(counter[i], (BUG == RAISE_TO_FIRST -> first : cohort.last)))
  }
  printf("a cohort gets the tokens %d to %d\n", first, cohort.last);
  assert(first > latest); /* S5 */
  latest = first; first = 0; cohort.lease = TTL; keys = TTL;
  forget_votes()
}

active [NODES] proctype Node() {
  byte n = _pid, i, first;
  do
  :: d_step { vote(1) }
  :: d_step { vote(2) }
  :: d_step { vote(3) }
  :: d_step { vote(4) }
  :: d_step { QTH_SMALLEST(high) != NO_VOTE -> grant() }
  :: d_step { high[n] != NO_VOTE -> printf("the attempt fails\n"); forget_votes() }
  od
}

active proctype Callers() {
  do
  :: d_step { HOLDS -> printf("the holder reads the token\n"); cohort.revealed = true }
  :: d_step { HOLDS && (!cohort.revealed || BUG == PASS_REVEALED) && latest < cohort.last + (BUG == BEYOND_RANGE) ->
       latest++; printf("the lease passes on with token %d\n", latest);
       cohort.leaked = cohort.revealed;
       cohort.lease = (BUG == PASS_RENEWS -> TTL : cohort.lease);
       assert(!GOAL) }
  :: d_step { HOLDS -> printf("the holder releases\n"); end_lease(); keys = 0 }
  :: d_step { cohort.leaked -> printf("a former holder releases by token\n"); keys = 0 }
  :: d_step {
       if
       :: cohort.lease > 1 -> cohort.lease--
       :: else -> end_lease()
       fi;
       keys = (keys > 0 -> keys - 1 : 0);
       printf("tick\n") }
  od
}
