"""Lets the previous release's CLI and today's use the same locks, in real databases, in Redis and in a Redis Cluster.

Each version in turn makes the tables and stores locks, which the other one must respect, show and continue, also
through their agents. Then both contend for one lock while the server restarts. No check is ever repeated.
"""

from __future__ import annotations

import argparse
import signal
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import replace
from pathlib import Path

from agents import agents_continue_each_other, agents_share_records, old_long_locks_last_until_released
from clients import Broken, Client, require, wait_until
from crowd import DURING_OUTAGE, Crowd
from shared.databases import MariaDB
from shared.processes import Failed
from shared.stores import STORES, Store

HAND_OVERS = 10  # in each direction, before the restart and after it
Check = Callable[[Store, Client, Client], None]


def tables_are_accepted(store: Store, maker: Client, other: Client) -> None:
    maker.call("init", "--force", "--yes")
    require(other.json("status")["ready"], "the other version finds the nodes not ready")


def lock_is_respected_and_shown(store: Store, holder: Client, other: Client) -> None:
    lease = holder.take("plain", "--fence", "--note", "the note")
    token = lease["token"]
    other.is_refused("plain")
    seen = other.inspect("plain")
    require((seen["verdict"], seen["owner"]) == ("held", token), f"inspect shows {seen}")
    require((seen["holder"] or {}).get("note") == "the note", f"inspect shows the holder {seen['holder']}")
    listed = [(lock["name"], lock["owner"]) for lock in other.json("list", "plain")["locks"]]
    require(listed == [("plain", token)], f"list shows {listed}")
    other.call("extend", "--ttl", "29s", "plain", token)
    other.call("release", "plain", token)
    require(other.take("plain", "--fence")["fencing_token"] > lease["fencing_token"], "the fencing token did not grow")


def shares_are_respected_and_shown(store: Store, first: Client, second: Client) -> None:
    for name, options in (("readers", ["--shared"]), ("permits", ["--permits", "2"])):
        tokens = [client.take(name, *options)["token"] for client in (first, second)]
        for client in (first, second):
            client.is_refused(name)
            if name == "permits":
                client.is_refused(name, *options)
            shown = [holder["token"] for holder in client.inspect(name)["holders"]]
            require(sorted(shown) == sorted(tokens), f"{name}: the {client.version} version shows {len(shown)} holders of 2")
        second.call("release", name, tokens[0])
        second.is_refused(name)
        first.call("release", name, tokens[1])
        second.take(name)


@contextmanager
def holding(client: Client, name: str) -> Iterator[None]:
    """The client holds the lock during the block, and must not lose it."""
    with client.started("run", "--wait", "20s", "--ttl", "29s", name, "--", "sh", "-c", "echo held; cat") as process:
        assert process.stdout is not None
        if process.stdout.readline():
            yield
        client.finished(process, 0)


def serve_waiters(holder: Client, other: Client, waiting: Callable[[], int]) -> None:
    arguments = ("run", "--wait", "50s", "queue", "--", "echo", "served")
    with ExitStack() as waiters:
        processes: list[subprocess.Popen[str]] = []
        with holding(holder, "queue"):
            other.is_refused("queue")
            for client in (other, holder):
                processes.append(waiters.enter_context(client.started(*arguments)))
                wait_until(lambda: waiting() == len(processes), f"{len(processes)} clients wait")
        for client, process in zip((other, holder), processes):
            require(client.finished(process, 0) == "served\n", f"the waiter of the {client.version} version did not run")


def waiters_are_served(store: Store, holder: Client, other: Client) -> None:
    serve_waiters(holder, other, lambda: int(other.inspect("queue")["waiting"]))


def session_waiters_are_served(store: Store, holder: Client, other: Client) -> None:
    serve_waiters(with_sessions(holder), with_sessions(other), store.session_waiters)


def lock_survives_a_restart(store: Store, holder: Client, other: Client) -> None:
    token = holder.take("kept")["token"]
    store.restart()
    other.is_refused("kept")
    other.call("release", "kept", token)


def documented_permissions_are_enough(store: Store, holder: Client, other: Client) -> None:
    nodes = store.add_clerk()
    waiters_are_served(store, replace(holder, nodes=nodes), replace(other, nodes=nodes))


def with_sessions(client: Client) -> Client:
    return replace(client, nodes=client.nodes + "?lock=session")


def judge(crowd: Crowd) -> None:
    history = crowd.history()
    print(f"        {len(history.versions)} sections, {history.hand_overs()} hand-overs in each direction")
    for fault in history.faults():
        print(f"SAFETY: old and new versions: {fault}")  # scripts/test shows this line
    require(not history.faults(), "; ".join(history.faults()))


def contention_is_safe(store: Store, *clients: Client) -> None:
    crowd = Crowd(clients, store.directory / "sections")
    with crowd.running(DURING_OUTAGE if store.has_server else (0,)):
        crowd.wait_for_hand_overs(HAND_OVERS)
        store.restart()
        crowd.wait_for_hand_overs(HAND_OVERS)
    judge(crowd)


def session_contention_is_safe(store: Store, *clients: Client) -> None:
    """A restart frees a session lock before its holder knows. So nobody holds one meanwhile; the tokens must still grow."""
    crowd = Crowd([with_sessions(client) for client in clients], store.directory / "sections")
    with crowd.running():
        crowd.wait_for_hand_overs(HAND_OVERS)
    store.restart()
    with crowd.running():
        crowd.wait_for_hand_overs(HAND_OVERS)
    judge(crowd)


def control_has_two_holders(store: Store, one: Client, other: Client) -> None:
    """With another prefix, a version stores the lock under another key. The check must notice the result."""
    crowd = Crowd([one, replace(other, options=("--prefix", "other:"))], store.directory / "sections")
    with crowd.running():
        crowd.wait(lambda history: history.overlaps, "two holders at once")
    require(crowd.history().faults(), "the check found no fault")


def count_failures(name: str, store: Store, programs: dict[str, Path]) -> int:
    each_way: list[Check] = [tables_are_accepted, lock_is_respected_and_shown, shares_are_respected_and_shown, waiters_are_served]
    each_way += [agents_continue_each_other, agents_share_records]
    together: list[Check] = [contention_is_safe, control_has_two_holders, old_long_locks_last_until_released]
    if store.has_server:
        each_way += [documented_permissions_are_enough, session_waiters_are_served, lock_survives_a_restart]
        together += [session_contention_is_safe]
    failures = 0
    for order, checks in ((("new", "old"), each_way), (("old", "new"), each_way + together)):
        store.empty()
        clients = [Client(version, programs[version], store.nodes()) for version in order]
        for check in checks:
            title = f"{name}, {order[0]} version first: {check.__name__.replace('_', ' ')}"
            try:
                check(store, *clients)
                print(f"ok      {title}", flush=True)
            except Broken as broken:
                print(f"FAILED  {title}: {broken}", flush=True)
                failures += 1
    return failures


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--old", type=Path, required=True, help="the previous release's CLI")
    parser.add_argument("--new", type=Path, required=True, help="today's CLI")
    parser.add_argument("--short", action="store_true", help="without database servers")
    parser.add_argument("store", nargs="*", help=f"only these of {', '.join(STORES)}")
    options = parser.parse_args()
    if unknown := set(options.store) - set(STORES):
        parser.error(f"no such store: {', '.join(sorted(unknown))}")

    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # so that servers end and directories are deleted
    names = [name for name in options.store or STORES if not (options.short and STORES[name].has_server)]
    if "mariadb" in names and not options.store:
        try:
            MariaDB.find_program()
        except Failed as missing:
            print(f"SKIPPED: MariaDB, since {missing}")
            names.remove("mariadb")
    failures = 0
    for name in names:
        try:
            with tempfile.TemporaryDirectory(prefix="redlock-old-and-new-") as directory, ExitStack() as stack:
                store = STORES[name](Path(directory))
                stack.callback(store.end)
                store.start()
                failures += count_failures(name, store, {"old": options.old, "new": options.new})
        except Failed as missing:
            print(f"FAILED  {name}: the server does not work: {missing}", flush=True)
            failures += 1
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
