"""How to write a fault: a generator that causes it, yields while it lasts, heals it, and proves that it took effect.

    @fault("flushall", "FLUSHALL: a node forgets everything at once")
    async def flushall(c, f): ...

`c` is the run (chaos.py). `f` is this occurrence: f.nodes, f.clients, f.prove(). A scenario uses the fault like this:
`async with flushall(c, nodes): await c.sleep(2)`.

The events file records what each fault did and when it ended. A fault without proof fails the run: a fault that never
happened would let every check pass."""
from contextlib import asynccontextmanager

KINDS = {}  # kind -> what the fault does, in one line


class Occurrence:
    def __init__(self, c, kind, nodes, clients):
        self.c, self.kind, self.nodes, self.clients = c, kind, nodes, clients
        self.id = c.events.next_fault()
        self.proof = ""

    def prove(self, holds, text):
        """Records the evidence of the fault. If `holds` is false, `text` says what was observed instead."""
        if holds:
            self.proof += ("; " if self.proof else "") + text
        else:
            self.c.problem(f"{self.id} {self.kind} on {self.where()}: took no effect: {text}")

    def where(self):
        return ", ".join([n.label for n in self.nodes] + [w.id for w in self.clients]) or "all"


def fault(kind, line):
    KINDS[kind] = line

    def wrap(body):
        hurt = asynccontextmanager(body)

        @asynccontextmanager
        async def occur(c, nodes=(), clients=(), **options):
            f = Occurrence(c, kind, list(nodes), list(clients))
            c.events.write("fault", id=f.id, kind=kind, nodes=[n.id for n in f.nodes],
                           clients=[w.id for w in f.clients], what="begin", says=f"{f.where()}: {line}")
            c.faults += 1
            try:
                async with hurt(c, f, **options):
                    yield f
            finally:
                await c.poller.look()
                c.events.write("fault", id=f.id, kind=kind, what="end", proof=f.proof)
            if not f.proof:
                c.problem(f"{f.id} {kind} on {f.where()}: no proof that it took effect")
        return occur
    return wrap


async def once(occurrence):
    """Causes and records a fault that is over at once, such as a command."""
    async with occurrence:
        pass
