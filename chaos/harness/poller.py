"""Asks every node for its state about ten times a second, over a connection that no network fault affects. It logs each
change of a state, and of the number of nodes that can vote."""
import asyncio

from shared.polling import poll_async


class Poller:
    def __init__(self, period_s=0.1):
        self._nodes, self._period_s = [], period_s
        self._events = self._task = None
        self._rounds = 0
        self.guard = True
        self.ready = None

    def begin(self, events, guard, nodes):
        """Begins to poll these nodes for a new series, which is a part of the run. Logs the state of each node
        again."""
        self._events, self.guard, self.ready, self._nodes = events, guard, None, nodes
        for node in self._nodes:
            node.state = None
        self._task = asyncio.create_task(self._run())

    async def stop(self):
        if self._task:
            self._task.cancel()
            await asyncio.gather(self._task, return_exceptions=True)
            self._task = None

    async def _run(self):
        while True:
            await self.look()
            self._rounds += 1
            await asyncio.sleep(self._period_s)

    async def look(self):
        """Asks all nodes at once, without waiting for the next regular poll. Otherwise a short change between two polls
        would be missed."""
        await asyncio.gather(*(self._look(n) for n in self._nodes))
        ready = sum(n.state == ("up", "master") for n in self._nodes)
        if ready != self.ready:
            self.ready = ready
            self._events.write("quorum", ready=ready)

    async def _look(self, node):
        state = await node.look(self.guard)
        if state != node.state:
            node.state = state
            self._events.write("node", node=node.id, state=state[0], role=state[1])

    async def wait_ready(self, count, timeout):
        """Waits until `count` nodes can vote. Returns False if that takes longer than `timeout` seconds."""
        # The last answers may be from before the fault. So wait until all nodes have been asked again.
        seen = self._rounds + 2
        return await poll_async(lambda: self._rounds >= seen and self.ready >= count, timeout)
