"""What chaos/run prints for people: one line for each scenario, counts, and the verdicts in words."""
import sys
import time


class Terminal:
    def __init__(self, quiet=False, out=sys.stderr):
        self._out, self._quiet = out, quiet
        self._live = out.isatty() and not quiet
        self._sizes, self._grants = {}, 0
        self._series = self._name = ""
        self._began = 0.0

    def say(self, text):
        if not self._quiet:
            if self._live:
                self._out.write("\r\033[K")
            print(text, file=self._out, flush=True)

    def count(self, directory):
        """Counts the locks that the clients got so far, from their events. Each call reads only what was added to the
        files since the last one."""
        for path in directory.glob("events/w*.jsonl"):
            at = self._sizes.get(path, 0)
            with open(path, "rb") as file:
                file.seek(at)
                new = file.read()
            # A client may still be writing the last line. Leave an incomplete line for the next call.
            end = new.rfind(b"\n") + 1
            self._grants += new[:end].count(b'"e":"grant"')
            self._sizes[path] = at + end
        return self._grants

    def series(self, series):
        self._sizes, self._grants = {}, 0
        self.say(f"{series.id}: {series.title}")

    def begin(self, series, name, directory):
        self._name, self._directory, self._began = name, directory, time.monotonic()
        self._before = self.count(directory)
        if self._live:
            self._out.write(f"\r\033[K  {name} ...")
            self._out.flush()

    def end(self, problems):
        now = self.count(self._directory)
        took = time.monotonic() - self._began
        self.say(f"  {self._name:<26} {took:5.1f} s  {now - self._before:6} sections  {'ok' if not problems else 'PROBLEM'}")
        for problem in problems:
            self.say(f"      {problem}")

    def verdict(self, series, verdict):
        found = [f"{verdict.get('sections', 0)} sections", f"{verdict['harness_faults']} faults"]
        for key, word in (("overlaps", "overlaps"), ("inversions", "inversions"), ("leftovers", "leftovers"),
                          ("validity", "broken validities"), ("stalls", "stalls")):
            found.append(f"{len(verdict.get(key, []))} {word}")
        if verdict.get("commands"):
            found.append(f"{len(verdict['breaches'])} locks not as on one Redis in {verdict['commands']} commands")
        wanted = {"clean": "nothing to be found", "overlaps": "overlaps to be found", "broken": "violations to be found",
                  "shown": "only shown"}[series.expect]
        word = "as expected" if verdict["ok"] else "NOT AS EXPECTED"
        self.say(f"  => {', '.join(found)}; {wanted}: {word}")
        for problem in verdict["problems"]:
            self.say(f"     {problem}")
        if series.expect == "clean":
            overlaps, inversions = len(verdict["overlaps"]), len(verdict["inversions"])
            if overlaps or inversions:  # scripts/test shows this line
                self.say(f"SAFETY: {series.id}: {overlaps} overlaps of two holders, {inversions} misordered fencing tokens")
            for breach in verdict.get("breaches", [])[:1]:
                self.say(breach)
            self.figures(verdict)
        for line in verdict.get("table", []):
            self.say(line)

    def figures(self, verdict):
        """Returns throughput and wait times. They are measured but not checked, because a machine may be slow for other
        reasons."""
        two = [a for a in verdict.get("availability", []) if a["nodes_down"] == 2]
        tried = sum(a["tried"] for a in two)
        if tried:
            soon, median = sum(a["granted_within_3x_median"] for a in two), verdict["healthy_median_us"] / 1e3
            self.say(f"     two nodes out: {soon} of {tried} free locks ({100 * soon / tried:.2f} %) within 3 x the healthy "
                     f"median of {median:.1f} ms")
        firsts = [(p["first_grant_after_heal_us"], p["scenario"]) for p in verdict.get("phases", [])
                  if p["first_grant_after_heal_us"] is not None]
        if firsts:
            self.say(f"     first grant after a heal, once a quorum could vote: at most {max(firsts)[0] / 1e3:.0f} ms "
                     f"({max(firsts)[1]}), {sum(f[0] <= 1e6 for f in firsts)} of {len(firsts)} within 1 s")
        self.say(f"     longest time without a grant of a wanted free lock while a quorum was ready: "
                 f"{verdict.get('longest_stall_us', 0) / 1e3:.0f} ms")
