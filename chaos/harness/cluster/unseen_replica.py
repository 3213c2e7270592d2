"""A slot fails over to a replica that was disconnected before the agents started, and so lacks their locks. The judge checks that
nobody else gets these locks before their TTL ends."""

from functools import partial
from typing import Any

from ..agents import agent_terminated
from ..faults import once
from ..operations.lost_locks import rivalry
from .faults import Parties, cluster_crash, cluster_failover
from .scenarios import on_a_slot, recover
from .slots import Slot, blocking

FORCE = partial(cluster_failover, how="FORCE")


async def disconnect_replica(slot: Slot, p: Parties, restarts: bool) -> None:
    slot.network.cut([p.old.name], [p.replica.name])
    if restarts:  # it then looks like a master that has restarted, because it has never received any data
        p.replica.kill()
        p.replica.start()
        await blocking(p.replica.wait_up)
    await blocking(p.old.call, "CLIENT", "KILL", "TYPE", "replica")


async def fail_over_to_unseen_replica(fault: Any, restarts: bool, c: Any, slot: Slot) -> None:
    p = await blocking(Parties, slot)
    await disconnect_replica(slot, p, restarts)
    await once(agent_terminated(c, clients=c.workers.agents))
    async with rivalry(c) as take_locks:
        await take_locks()
        if (await blocking(p.old.facts, "INFO", "replication"))["connected_slaves"] != "0":
            c.problem("the agents could see the replica")
        await once(fault(c, [slot]))
        await recover(c)


VARIANTS = {
    "crash": ("a master crashes while its replica is disconnected", cluster_crash, False),
    "force": ("CLUSTER FAILOVER FORCE to a disconnected replica", FORCE, False),
    "restart": ("CLUSTER FAILOVER FORCE to a replica that has restarted and not resynchronized", FORCE, True),
}
UNSEEN_REPLICA_SCENARIOS = {
    f"unseen-replica-{name}": (title, on_a_slot(partial(fail_over_to_unseen_replica, fault, restarts)))
    for name, (title, fault, restarts) in VARIANTS.items()
}
