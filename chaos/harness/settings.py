"""The numbers of a chaos run. The ttls are short, because a node that lost its data settles for max_ttl."""
from dataclasses import dataclass, field


@dataclass
class Settings:
    seed: int = 1
    long: bool = False
    hours: float = 0.0
    fault_s: float = 1.5  # duration of a fault, approximately
    after_s: float = 0.5  # how long after a fault the judge still measures its effect
    before_s: float = 1.0
    ttl_s: float = 2.0
    max_ttl_s: float = 2.0
    grace_s: float = 0.5  # extra settling time of nodes with replicas, whose former master may still run
    # For each client process: its number of threads, and how often a thread uses its own lock, in percent. The first
    # process uses only such locks, and no fault hits it. So its wait times show how soon clients get free locks.
    workers: list = field(default_factory=lambda: [(2, 100), (5, 20), (5, 20), (5, 20)])
    rolling: int = 2
    old_s: float = 20.0  # minimum time for which two versions run side by side
    names: list = field(default_factory=lambda: ["stock-1", "stock-2", "stock-3", "stock-4"])
    usual_delay_us: int = 10000  # network delay in each direction, as between two cities
    usual_jitter_us: int = 2000

    @property
    def listeners(self):
        return len(self.workers) + 1  # one listener for each client process, and one for the harness


def short(seed):
    return Settings(seed=seed)


def long(seed, hours):
    return Settings(seed=seed, long=True, hours=hours, fault_s=4.0, after_s=2.0, before_s=2.0, rolling=5)
