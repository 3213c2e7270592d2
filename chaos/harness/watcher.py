"""Cleans up after a chaos run, however it ended. The watcher is a separate process. chaos/run, the runner, tells it in
advance what to remove, and the watcher acts when its input ends. The runner uses it for every normal end too, so this
code runs each time.

Each line of input is a JSON object: {"remove": path}, {"rmdirs": [glob...]}, {"kill": pid, "start": ticks} or {"run":
[argv...], "env": {...}}. The watcher handles the lines in reverse order."""
import glob
import json
import os
import shutil
import signal
import subprocess
import sys
import time


PREFIX = "redlock-chaos-"


def start_of(pid):
    """Returns when a process started, in ticks since boot. This distinguishes it from a later process with the same
    pid."""
    try:
        with open(f"/proc/{pid}/stat", encoding="ascii", errors="replace") as file:
            return int(file.read().rpartition(")")[2].split()[19])
    except (OSError, IndexError, ValueError):
        return None


def gone(pid, start):
    return start_of(pid) != start


def end(pid, start):
    if gone(pid, start):
        return
    os.kill(pid, signal.SIGKILL)
    for _ in range(500):
        if gone(pid, start) or "\nState:\tZ" in open(f"/proc/{pid}/status", encoding="ascii", errors="replace").read():
            return
        time.sleep(0.02)


def remove(path):
    # A process that is about to end may write a file again after its removal. So try several times.
    for _ in range(50):
        shutil.rmtree(path, ignore_errors=True)
        if not os.path.lexists(path):
            return
        time.sleep(0.1)


def remove_dirs(patterns):
    """Removes control groups: directories whose files cannot be deleted. Begins with the deepest."""
    for _ in range(20):
        left = [d for p in patterns for d in glob.glob(p)]
        for top in left:
            for directory, _, _ in os.walk(top, topdown=False):
                try:
                    os.rmdir(directory)
                except OSError:
                    pass
        if not any(os.path.isdir(d) for d in left):
            return
        time.sleep(0.1)


def act(order):
    if "remove" in order:
        remove(order["remove"])
    elif "rmdirs" in order:
        remove_dirs(order["rmdirs"])
    elif "kill" in order:
        end(order["kill"], order["start"])
    elif "run" in order:
        subprocess.run(order["run"], env={**os.environ, **order.get("env", {})}, stdin=subprocess.DEVNULL,
                       stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, timeout=120, check=False)


def act_on(orders):
    for order in reversed(orders):
        try:
            act(order)
        except (OSError, subprocess.SubprocessError):
            pass


def sweep(place):
    """Cleans up what earlier runs left in the directory `place`, if their runner has ended."""
    for notes in place.glob(PREFIX + "*/orders.jsonl"):
        try:
            if notes.stat().st_uid != os.getuid():
                continue
            first, *orders = [json.loads(line) for line in notes.read_text(encoding="utf-8").splitlines()]
            left = gone(first["runner"], first["start"])
        except (OSError, ValueError, KeyError, TypeError):
            continue
        if left:
            act_on(orders)


def main():
    os.setsid()
    for what in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGPIPE):
        signal.signal(what, signal.SIG_IGN)
    act_on([json.loads(line) for line in sys.stdin if line.endswith("\n")])


class Watcher:
    """Starts the watcher's process, and tells it what to remove. Also writes that list to the run's directory. If both
    runner and watcher are killed, the next run cleans up from that list."""

    def __init__(self, place):
        self._notes = open(place / "orders.jsonl", "w", encoding="utf-8", buffering=1)
        self._notes.write(json.dumps({"runner": os.getpid(), "start": start_of(os.getpid())}) + "\n")
        self._process = subprocess.Popen([sys.executable, "-I", os.path.abspath(__file__)], stdin=subprocess.PIPE,
                                         stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, text=True)

    def tell(self, **order):
        self._notes.write(json.dumps(order) + "\n")
        self._process.stdin.write(json.dumps(order) + "\n")
        self._process.stdin.flush()

    def tell_of(self, pid):
        self.tell(kill=pid, start=start_of(pid))

    def clean(self):
        if not self._process.stdin.closed:
            self._process.stdin.close()
        self._process.wait()


if __name__ == "__main__":
    main()
