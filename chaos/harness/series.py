"""A chaos run consists of series. Each defines which faults hit which deployment and clients, and the expected result.
Some series are controls: their clients are unsafe on purpose, so chaos_judge must find violations. If it finds none
there, it would find none in the other series either."""
from dataclasses import dataclass, field, replace

from .agents import AGENT_SCENARIOS
from .cluster.scenarios import CLUSTER_SCENARIOS
from .cluster.slots import NODE_TIMEOUT_S, ONLY_TAG
from .cluster.unseen_replica import UNSEEN_REPLICA_SCENARIOS
from .cohorts import COHORT_SCENARIOS, HOT_LOCK
from .faults.database import DATABASE_SCENARIOS, OF_A_FILE, OF_A_SERVER, ON_A_PAIR
from .names import NAME_SCENARIOS
from .operations.campaign import CAMPAIGN_SCENARIOS
from .operations.mistakes import MISTAKE_SCENARIOS
from .operations.trees import TREE_SCENARIOS
from .operations.applications import APPLICATION_SCENARIOS
from .operations.leases import LEASE_SCENARIOS
from .operations.lost_locks import EMPTIED_SCENARIOS, STANDBY_SCENARIOS
from .operations.replacement import REPLACEMENT_SCENARIOS
from .operations.restarts import RESTART_SCENARIOS
from .operations.rollout import ROLLOUT_SCENARIOS
from .operations.rotation import ROTATION_SCENARIOS
from .operations.scenarios import ISOLATION_SCENARIOS
from .operations.upkeep import UPKEEP_SCENARIOS
from .flood import FLOODED, MANY_READERS
from .overload import OVERLOADED
from .sentinels import SENTINEL_SCENARIOS
from .scenarios import SCENARIOS
from .settings import Settings
from .sites.changing_replicas import CHANGING_REPLICA_SCENARIOS
from .sites.costs import COST_SCENARIOS, WITHOUT_REPLICAS
from .sites.early_address import EARLY_ADDRESS_SCENARIOS
from .sites.former_master import FORMER_MASTER_SCENARIOS
from .sites.node import GRACE_S, Layout
from .sites.restarted_agents import RESTARTED_AGENT_SCENARIOS
from .sites.scenarios import SITE_SCENARIOS
from .sites.stale_sentinels import STALE_SENTINEL_SCENARIOS

EVERY_SCENARIO = {**SCENARIOS, **SENTINEL_SCENARIOS, **AGENT_SCENARIOS, **NAME_SCENARIOS, **DATABASE_SCENARIOS, **SITE_SCENARIOS,
                  **ROTATION_SCENARIOS, **CAMPAIGN_SCENARIOS, **TREE_SCENARIOS, **MISTAKE_SCENARIOS,
                  **CLUSTER_SCENARIOS, **ISOLATION_SCENARIOS, **ROLLOUT_SCENARIOS, **RESTART_SCENARIOS, **REPLACEMENT_SCENARIOS,
                  **COHORT_SCENARIOS, **LEASE_SCENARIOS, **APPLICATION_SCENARIOS, **UPKEEP_SCENARIOS,
                  **FORMER_MASTER_SCENARIOS, **STALE_SENTINEL_SCENARIOS, **RESTARTED_AGENT_SCENARIOS, **UNSEEN_REPLICA_SCENARIOS,
                  **EARLY_ADDRESS_SCENARIOS, **EMPTIED_SCENARIOS, **STANDBY_SCENARIOS, **CHANGING_REPLICA_SCENARIOS,
                  **COST_SCENARIOS}
MEMORY = ["all-empty", "flushall", "rolling-fast", "restart-empty-two", "restart-old"]
# Clients hold their locks for longer than usual, so that more leases are held when a node loses its data.
HOLDING = ["--hold-max", "300ms", "--long-percent", "10"]
PLAIN = ["--no-guard", *HOLDING]
# One worker that no fault hits, and one for each agent.
THROUGH_AGENTS = {"workers": [(6, 100), (7, 30), (7, 30)], "worker_options": ["--no-fencing"]}

# A fault that stops a worker would not stop its adapter.
MIXED_FAULTS = ["two-down", "all-empty", "flushall", "stop-majority", "delay", "partition-client", "client-killed"]

# Few threads, since the harness itself relays all traffic of a cluster.
ON_A_CLUSTER = {"scenarios": list(CLUSTER_SCENARIOS), "workers": [(1, 100), (3, 0), (3, 0), (3, 0)]}
# A plain client follows the stranger into its cluster, which would spoil the scenarios after that one.
ON_A_PLAIN_CLUSTER = {**ON_A_CLUSTER, "scenarios": [name for name in CLUSTER_SCENARIOS if name != "cluster-stranger"]}

# The library's default timing, and workers that stay in the queues of the shared locks.
DEFAULTS_WITH_WAITERS = {"max_ttl_s": 30.0, "grace_s": 12.0, "ttls": (5,), "near": True, "workers": [(8, 0)] * 4,
                         "worker_options": ["--long-percent", "0", "--wait-max", "10m"]}
# The default timing of the library and of a cluster. The waits are short, or all threads would queue for the first lock that
# gets a holder. The TTL is 30 s, since the library would replace one of 10 s on a Sentinel node, which the judge cannot know.
UNDER_HOLDERS = {"max_ttl_s": 30.0, "grace_s": 12.0, "cluster_timeout_s": 15, "ttls": (15,), "workers": [(6, 0)] * 2,
                 "worker_options": ["--long-percent", "0", "--hold-max", "300ms", "--wait-max", "10s"]}
# Half of the requests are for free locks, so each worker shows whether it can get one.
UPKEEP = {"workers": [(3, 50)] * 4, "worker_options": ["--long-percent", "0", "--hold-max", "300ms", "--wait-max", "2s"]}
BEHIND_ADDRESS, SINGLE_SERVER = Layout(2, by_address=True), Layout(0, spares=1, by_address=True)
ON_TWO_SITES = {"grace_s": GRACE_S, "workers": [(3, 0)] * 4, "worker_options": HOLDING}
# The default grace. The locks are so few that the successor's clients nearly always hold them.
ACROSS_A_HANG = {"max_ttl_s": 4.0, "grace_s": 12.0, "locks": ("stock-1", "stock-2"), "workers": [(3, 0)] * 4,
                 "worker_options": UPKEEP["worker_options"]}
ONE_AGENT_EACH = {"adapter": "redis-py", "adapter_options": "mixed", "agents": 1}

# Sections are so short that about ten fit into a cohort. Few are long, since each stops its lock for about a ttl.
IN_COHORTS = {"locks": (HOT_LOCK, "hot-2"), "workers": [(1, 100), (24, 0), (24, 0), (24, 0)],
              "worker_options": ["--hold-max", "2ms", "--long-percent", "0.1"],
              "cohorts": ["--secret-percent", "92", "--reuse-percent", "50", "--impatient-percent", "10"]}
# The threads of a hot worker need longer than a cohort may last, so both limits of a cohort matter.
BEHIND_COHORTS = {"scenarios": list(COHORT_SCENARIOS), "locks": (HOT_LOCK,), "workers": [(12, 0), (1, 0), (12, 0), (12, 0)],
                  "worker_options": ["--hold-max", "10ms", "--long-percent", "0", "--wait-max", "60s"],
                  "cohorts": ["--secret-percent", "100"], "single_waiter": 1}


def losing_locks(max_ttl_s: float) -> dict[str, object]:
    """Returns the clients of a series in which a fault loses locks of agents. Two of three workers have a TTL of exactly max_ttl,
    and a tenth of their sections lasts for about that long. max_ttl must outlast the fault, or its control would find nothing."""
    factor = max_ttl_s / Settings.ttl_s
    return {"adapter": "redis-py", "adapter_options": "mixed", "agents": 2, "max_ttl_s": max_ttl_s,
            "ttls": (factor, factor, factor / 2), "workers": [(1, 100), (5, 30), (5, 30)],
            "worker_options": [*HOLDING, "--wait-max", "2s"]}


# Each of these series has a control without the guard.
LOST_LOCKS = {
    "emptied": ("every node is emptied",
                {"scenarios": list(EMPTIED_SCENARIOS), "nodes": 3, "only_processes": True, **losing_locks(5)}),
    "standby": ("a lagging PostgreSQL standby is promoted",
                {"scenarios": list(STANDBY_SCENARIOS), "rounds": 3, "database": "postgresql", "near": True, **losing_locks(8)}),
    "sentinel": ("the agents restart during a Sentinel failover",
                 {"scenarios": list(RESTARTED_AGENT_SCENARIOS), "layout": Layout(2, down_after_s=5),
                  "grace_s": 12.0, **losing_locks(12)}),
}


@dataclass
class Series:
    id: str
    title: str
    expect: str  # clean: no violation; overlaps, broken: an overlap, or any violation, must be found; shown: any result
    scenarios: list = field(default_factory=lambda: list(SCENARIOS))
    guard: bool = True
    rounds: int = 1
    worker: str = "chaos_worker"
    worker_options: list = field(default_factory=list)
    nodes: int = 5
    database: str = ""       # the only node is a database of this kind (database_servers.py)
    slots: int = 0           # the nodes are so many slots of a Redis Cluster
    shards: int = 3          # of that cluster, unless it needs more for the slots
    cluster_timeout_s: int = NODE_TIMEOUT_S
    needs_replica: bool = False  # each master has one replica
    gapless: bool = False    # the first worker must get its free locks all the time
    layout: Layout | None = None  # the only node has replicas, and usually Sentinels
    only_processes: bool = False  # the downtime of the nodes must be exact
    redis: str = ""          # the nodes must be processes of this version, such as 8.0
    adapter: str = ""        # the directory in chaos/adapters of another client
    near: bool = False       # no network delay except that of the loopback interface
    sentinels: bool = False  # clients know only the Sentinels, not the masters
    names: bool = False      # clients know the nodes by names, which a name server of the run answers
    old: bool = False        # every second client process runs the version that --old names
    alike: bool = True       # both versions must get locks as often and as soon
    mixed: bool = False      # only every second client process uses the adapter
    adapter_options: str = ""  # words to add to the adapter's command
    agents: int = 0          # how many of the two agents each client knows; 0: no agents run
    old_agents: int = 0      # so many of the agents are of the version that --old names
    max_ttl_s: float = Settings.max_ttl_s
    grace_s: float = Settings.grace_s
    ttls: tuple = (1,)       # the client processes take turns with these multiples of the usual ttl
    # For each client process: its threads, and how often one uses its own lock, in percent. Empty: as in settings.py.
    workers: list = field(default_factory=list)
    locks: tuple = ()        # the names that the workers share; empty: those of settings.py
    cohorts: list = field(default_factory=list)  # options that let workers pass leases, which the series must then prove
    single_waiter: int | None = None  # the index of the worker that competes with the cohorts
    overload: str = ""  # what the clients must do under overload: progress or collapse
    load: str = ""  # many locks or holders: flood or readers


def unproven(name: str, title: str, scenario: str, layout: Layout, **options: object) -> Series:
    """Returns the control of a scenario in which only the replica proof prevents an overlap."""
    return Series(f"unproven-{name}", f"replica_proof=off: {title}", "overlaps", [scenario],
                  layout=replace(layout, replica_proof=False), **options)


LOAD_FAULTS = ["all-empty", "restart-empty-two", "partition-client", "client-killed"]

ALL = [
    Series("guarded", "guarded and fenced, every fault", "clean"),
    Series("cohorts", "hot locks that pass between the threads of a process, fenced, every fault", "clean", **IN_COHORTS),
    Series("cohorts-short", "hot locks that pass between threads, fenced, three faults", "clean",
           ["all-empty", "partition-client", "client-stopped"], **IN_COHORTS),
    Series("adoption", "detached leases are delivered to two clients, fenced, five faults", "clean",
           ["all-empty", "flushall", "partition-client", "client-stopped", "client-killed"],
           worker_options=["--redeliver-percent", "50", "--api", "blocking"]),
    Series("windows", "Windows workers under Wine beside Linux workers, fenced, seven faults", "clean", MIXED_FAULTS,
           adapter="windows", mixed=True),
    Series("dotnet", ".NET workers with starved pools and long collections beside C++ workers, fenced, seven faults", "clean",
           MIXED_FAULTS, adapter="dotnet", mixed=True),
    Series("single-waiter", "one thread competes with the cohorts of three processes", "clean", **BEHIND_COHORTS),
    Series("overload", "far more requests than one lock can serve, each with a short wait, fenced, six faults", "clean",
           ["all-empty", "stop-majority", "delay", "partition-majority", "client-killed", "client-stopped"],
           overload="progress", **OVERLOADED),
    Series("broken-overload", "a client that gives up its place in the queue whenever a call times out", "clean", ["delay"],
           rounds=2, worker="chaos_worker_collapsing", overload="collapse", **OVERLOADED),
    Series("flood", "more requests for many names than the connections carry, fenced, four faults", "clean",
           LOAD_FAULTS, load="flood", **FLOODED),
    Series("many-readers", "160 readers and an occasional writer, fenced, four faults", "clean",
           LOAD_FAULTS, load="readers", **MANY_READERS),
    Series("sentinel", "guarded and fenced, every node a master behind Sentinels", "clean", list(SENTINEL_SCENARIOS),
           sentinels=True),
    Series("sites", "a master with three replicas on two sites", "clean", list(SITE_SCENARIOS), layout=Layout(3), **ON_TWO_SITES),
    unproven("sites", "each of two sites has a master", "sites-even", Layout(3), **ON_TWO_SITES),
    Series("hung-master", "a master with two replicas hangs, is replaced, and resumes", "clean", ["hung-cut", "hung-uncut"],
           layout=BEHIND_ADDRESS, **ACROSS_A_HANG),
    Series("hung-master-agent", "a master behind two agents hangs, is replaced, and resumes", "clean", ["hung-cut"],
           layout=BEHIND_ADDRESS, **ACROSS_A_HANG, **ONE_AGENT_EACH),
    unproven("cut", "a replaced master resumes, cut off from its replicas", "hung-cut", BEHIND_ADDRESS, **ACROSS_A_HANG),
    unproven("uncut", "a replaced master resumes without any partition", "hung-uncut", BEHIND_ADDRESS, **ACROSS_A_HANG),
    unproven("agent", "a replaced master resumes behind two agents", "hung-cut", BEHIND_ADDRESS, **ACROSS_A_HANG, **ONE_AGENT_EACH),
    Series("returning-replica", "a replica returns to a former master", "clean", ["old-snapshot", "alternating-replica"],
           layout=BEHIND_ADDRESS, **ACROSS_A_HANG),
    unproven("snapshot", "a replica returns from an old snapshot", "old-snapshot", BEHIND_ADDRESS, **ACROSS_A_HANG),
    unproven("alternating", "a replica follows two masters in turn", "alternating-replica", BEHIND_ADDRESS, **ACROSS_A_HANG),
    Series("sync-loop", "one of two replicas never completes its synchronization", "clean", ["sync-loop", "sync-loop-blind"],
           layout=BEHIND_ADDRESS, max_ttl_s=4.0, grace_s=12.0, **UPKEEP),
    Series("temporary-replica", "a single server is replaced through a temporary replica, twice", "clean", ["temporary-replica"],
           rounds=2, layout=SINGLE_SERVER, **ACROSS_A_HANG),
    unproven("temporary", "a single server is replaced, and keeps running", "temporary-replica", SINGLE_SERVER, **ACROSS_A_HANG),
    *(Series(f"costs-{count}", f"what maintenance costs behind Sentinel, with {count} replicas", "clean",
             list(COST_SCENARIOS) if count else WITHOUT_REPLICAS, layout=Layout(count, spares=1, down_after_s=5),
             **UNDER_HOLDERS | {"workers": [(1, 100), (4, 0)]}) for count in range(4)),
    *(Series(f"agents-{name}", f"locks of agents: {title}", "clean", **options) for name, (title, options) in LOST_LOCKS.items()),
    *(Series(f"plain-agents-{name}", f"locks of agents without the guard: {title}", "overlaps", guard=False, **options)
      for name, (title, options) in LOST_LOCKS.items()),
    Series("agents-address", "locks of agents: a replica is promoted after the address has moved to it", "clean",
           list(EARLY_ADDRESS_SCENARIOS), layout=BEHIND_ADDRESS, grace_s=12.0, **losing_locks(12)),
    Series("agents-cluster", "locks of agents: a slot fails over to a replica that is disconnected or has restarted", "clean",
           list(UNSEEN_REPLICA_SCENARIOS), slots=1, grace_s=12.0, **losing_locks(12)),
    Series("sentinel-minority", "one Sentinel of three is stale, and others are down", "clean", list(STALE_SENTINEL_SCENARIOS),
           layout=Layout(2, down_after_s=5), max_ttl_s=6.0, grace_s=GRACE_S, ttls=(3,), **UPKEEP),
    Series("names", "guarded and fenced, with a name server that hangs, fails and changes its answers", "clean",
           list(NAME_SCENARIOS), names=True),
    # With this max_ttl, clients verify a node several times while it settles, as they do with the default.
    Series("isolation", "misconfigured clients, one bad node, and an operator who follows the runbook", "clean",
           list(ISOLATION_SCENARIOS), max_ttl_s=4.0, workers=[(1, 100), (4, 10), (4, 10)]),
    # The usual ttl is max_ttl, so the agent's margin lies beyond max_ttl. With half of that ttl, it does not.
    Series("agent", "strings, hashes and sorted sets through two agents, fenced, every fault", "clean",
           [*SCENARIOS, *AGENT_SCENARIOS], adapter="redis-py", adapter_options="mixed", agents=2, ttls=(0.5, 1),
           workers=THROUGH_AGENTS["workers"]),
    Series("agent-several", "takes that depend on a key, permits and two names through two agents, with INCR", "clean",
           [*MEMORY, "stop-long", "partition-client-majority", *AGENT_SCENARIOS], adapter="redis-py",
           adapter_options="several", agents=2, ttls=(0.5,), workers=THROUGH_AGENTS["workers"]),
    Series("agent-npm", "the npm package redlock through two agents, which are killed and stopped", "clean",
           [*MEMORY, "stop-long", "partition-client-majority", *AGENT_SCENARIOS], adapter="npm-redlock", agents=1,
           ttls=(0.5, 1), **THROUGH_AGENTS),
    *(Series(f"rollout-{word}", f"a rolling restart of {word} hosts, whose agents extend locks", "clean",
             ["rollout-empty", other], nodes=count, max_ttl_s=12.0, workers=[(1, 100)])
      for word, count, other in (("three", 3, "rollout-kept"), ("five", 5, "rollout-one-down"))),
    Series("replacement", "two of three nodes are replaced while an agent extends locks", "clean", ["replace-twice"],
           nodes=3, max_ttl_s=12.0, workers=[(1, 100)]),
    Series("rotation", "rotation with a refused password on Redis 8", "clean", list(ROTATION_SCENARIOS),
           nodes=3, redis="8.0", near=True, max_ttl_s=12.0, workers=[(1, 100)]),
    Series("agent-restarts", "extensions through agents while most nodes settle", "clean",
           ["agents-most-restart", "agents-all-restart"], nodes=3, max_ttl_s=12.0, workers=[(1, 100)]),
    Series("trees", "no process that a command has started writes under the next holder", "clean", list(TREE_SCENARIOS),
           max_ttl_s=4.0, workers=[(1, 100), (2, 10)]),
    Series("mistakes", "dev=true on production nodes, and keys that are deleted by hand", "clean", list(MISTAKE_SCENARIOS),
           max_ttl_s=4.0, workers=[(1, 100), (2, 10)]),
    Series("election", "three hosts campaign again after each loss, and their commands never overlap", "clean",
           list(CAMPAIGN_SCENARIOS), max_ttl_s=4.0, workers=[(1, 100), (2, 10)]),
    Series("agent-applications", "duplicate events and resumed requests while agents and nodes restart", "clean",
           list(APPLICATION_SCENARIOS), nodes=3, max_ttl_s=12.0, workers=[(1, 100)]),
    Series("restarts", "default settings: holders keep their leases while all nodes restart empty, twenty times", "clean",
           ["holders-all-empty"], rounds=5, **DEFAULTS_WITH_WAITERS),
    Series("restarts-database", "holders keep their leases while PostgreSQL crashes and is restored", "clean",
           ["holders-database"], database="postgresql", **DEFAULTS_WITH_WAITERS),
    Series("leases-restart", "leases survive restarts of all nodes", "clean", ["held-empty", "held-backup", "held-long-outage"],
           nodes=3, only_processes=True, **UNDER_HOLDERS),
    Series("leases-reshard", "leases survive long migrations of the only slot", "clean",
           ["held-reshard", "held-reshard-mark-first"], slots=1, **UNDER_HOLDERS),
    Series("leases-failover", "leases survive CLUSTER FAILOVER of the only slot", "clean", ["held-cluster-failover"],
           slots=1, **UNDER_HOLDERS),
    Series("leases-one-shard", "leases survive CLUSTER FAILOVER in a cluster of one shard", "clean", ["held-cluster-failover"],
           slots=1, shards=1, **UNDER_HOLDERS),
    Series("leases-crash", "leases on one slot end safely when its master crashes", "clean", ["held-cluster-crash"],
           slots=1, **UNDER_HOLDERS),
    Series("leases-crash-five", "leases on five slots survive the crash of a master", "clean", ["held-cluster-crash"],
           slots=5, **UNDER_HOLDERS),
    *(Series(f"leases-{name}", f"leases on a Sentinel node with {name.replace('-', ' ')} survive a planned failover and {what}",
             "clean", ["held-planned-failover", other], layout=Layout(count, sync_delay_s=0, down_after_s=30), **UNDER_HOLDERS)
      for name, count, what, other in (("one-replica", 1, "a restart", "held-master-restart"),
                                       ("two-replicas", 2, "a crash", "held-master-crash"))),
    Series("leases-hostname", "leases survive a planned failover of a master that the Sentinels know by hostname", "clean",
           ["held-planned-failover"], layout=Layout(1, down_after_s=30, by_name=True), **UNDER_HOLDERS),
    *(Series(f"leases-{name}", f"leases survive a promotion behind an address, while the former master {what}", "clean",
             ["master-abandoned"], layout=replace(BEHIND_ADDRESS, min_replicas=minimum), **UNDER_HOLDERS | UPKEEP)
      for name, what, minimum in (("promotion", "accepts writes", 0), ("noreplicas", "answers NOREPLICAS", 1))),
    Series("leases-standby", "leases survive the promotion of a PostgreSQL standby", "clean", ["held-standby"],
           database="postgresql", **UNDER_HOLDERS),
    Series("upkeep", "one node: a planned failover behind its address, and a clock that is set back", "clean",
           ["master-demoted", "clock-corrected"], nodes=1, needs_replica=True, only_processes=True, **UNDER_HOLDERS | UPKEEP),
    Series("upkeep-sentinel", "one Sentinel of three is stale", "clean", ["sentinel-stale"],
           layout=Layout(1, down_after_s=10), max_ttl_s=6.0, grace_s=GRACE_S, ttls=(3,), **UPKEEP),
    *(Series(kind, f"a table in {name}: crashes, promotion, restored backup, changed durability, cut connections", "clean",
             OF_A_SERVER, database=kind, near=True, worker_options=HOLDING)
      for kind, name in (("postgresql", "PostgreSQL"), ("mariadb", "MariaDB"), ("mysql", "MySQL"))),
    Series("postgresql-rival", "two hosts of one URL are writable", "clean", ["database-rival"], rounds=2, **ON_A_PAIR),
    Series("hidden-rival", "no client reaches both writable hosts", "overlaps", ["database-rival-hidden"], rounds=3, **ON_A_PAIR),
    Series("sqlite", "an SQLite file: clients are killed and stopped, a backup is restored", "clean", OF_A_FILE,
           database="sqlite", near=True, worker_options=HOLDING),
    Series("cluster", "one slot of a Redis Cluster: failovers and resharding", "clean", slots=1, worker_options=HOLDING,
           **ON_A_CLUSTER),
    Series("cluster-one-shard", "the only shard of a cluster fails over, also to a stale replica", "clean",
           ["cluster-failover", "cluster-takeover"], slots=1, shards=1, worker_options=HOLDING, workers=ON_A_CLUSTER["workers"]),
    Series("cluster-five", "five slots on five masters, which grant locks all through these faults", "clean", slots=5,
           gapless=True, worker_options=HOLDING, **ON_A_CLUSTER),
    Series("plain-cluster", "SET NX on a Redis Cluster, under the same faults", "overlaps", slots=1, guard=False,
           worker_options=PLAIN, adapter="redis-py", adapter_options=f"cluster {ONLY_TAG}", **ON_A_PLAIN_CLUSTER),
    Series("plain-database", "without the guard, PostgreSQL loses its latest rows", "overlaps", ["database-restored"],
           guard=False, rounds=12, database="postgresql", near=True, worker_options=PLAIN),
    Series("plain-memory", "plain Redlock, nodes lose their memory", "overlaps", MEMORY, guard=False, rounds=12, worker_options=PLAIN),
    Series("plain-one-node", "plain, on one node that fails over to a stale replica", "overlaps", ["failover-stale"],
           guard=False, rounds=12, worker_options=PLAIN, nodes=1),
    Series("broken-quorum", "a client to which one vote less than a majority is enough", "overlaps", ["busy"],
           rounds=6, worker="chaos_worker_q_minus_1"),
    Series("broken-drift", "a client that allows for no drift of clocks", "overlaps", ["fast-clocks"], guard=False,
           rounds=24, worker="chaos_worker_no_drift", worker_options=["--no-guard"], near=True),
    Series("npm-redlock", "the npm package redlock, nodes lose their memory", "shown", [*MEMORY, "stop-long", "client-stopped"],
           guard=False, worker_options=[*PLAIN, "--no-fencing"], adapter="npm-redlock"),
    Series("old-and-new", "two versions at a time, nodes are killed, emptied and stopped", "clean",
           ["two-down", "restart-empty-two", "flushall", "stop-long", "client-killed"], old=True, workers=[(5, 20)] * 4,
           # With this long limit, a client that others keep overtaking shows up as a long wait, not as a failed call.
           worker_options=["--wait-max", "60s"]),
    Series("shared", "readers and permits of two versions at a time", "clean",
           ["two-down", "restart-empty-two", "flushall", "stop-long", "client-killed"], old=True, alike=False,
           workers=[(8, 10)] * 4, worker_options=["--wait-max", "60s", "--share-percent", "70"]),
    Series("agents-old-and-new", "strings, hashes and sorted sets through one agent of each version", "clean",
           ["two-down", "restart-empty-two", "flushall", "stop-long", *AGENT_SCENARIOS], adapter="redis-py",
           adapter_options="mixed", agents=2, old_agents=1, ttls=(0.5, 1), workers=THROUGH_AGENTS["workers"]),
]


def chosen(ids):
    return [s for s in ALL if s.id in ids] if ids else ALL
