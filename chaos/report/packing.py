"""Packs the events of a chaos run for the report page: one JSON object per series, compressed with gzip and encoded in
base64. A series is a part of the run, with its own clients and expected result. A section is one call for a lock, and
the work under it.

Sections are stored as columns, and times as differences in microseconds. The remaining digits are few and similar, so
gzip needs about fifteen bytes per section. The format is JSON because both Python and browsers parse it fast.
"""

import base64
import gzip
import json

import history
from violations import claims_in, find_violations, key_of

# The page draws at most this many sections of a series. They take about 8 MB of page, and half a second to draw. Runs
# of several days have more sections.
SECTIONS_DRAWN = 400_000


def pack(one):
    """Returns ASCII text that is safe inside the page, whatever the names contain."""
    raw = json.dumps(one, separators=(",", ":"), ensure_ascii=False).encode("utf-8", "surrogatepass")
    # Without mtime=0, the header would contain the time, and two pages of the same run would differ.
    return base64.b64encode(gzip.compress(raw, 6, mtime=0)).decode()


class Index:
    """Assigns a number to each text, in order of first use."""

    def __init__(self):
        self.texts, self.numbers = [], {}

    def __call__(self, word):
        number = self.numbers.get(word)
        if number is None:
            number = self.numbers[word] = len(self.texts)
            self.texts.append(word)
        return number


def describe(series, verdict, past, run, limit=SECTIONS_DRAWN):
    """Returns the whole series in the form that the page's script reads (page/data.js). Times count from `began`."""
    began = past.first if past.first is not None else 0
    last = past.last if past.last is not None else began
    sections = thin(past, verdict, limit)
    place = {id(section): number for number, section in enumerate(sections)}
    violations = find_violations(verdict, past, place, began)
    span = max([last - began, 1] + [violation["to"] for violation in violations])
    return {
        "id": series["id"], "title": series["title"], "began": began, "span": span,
        "left_out": len(past.sections) - len(sections),
        "groups": groups(past, sections, began),
        "columns": columns(sections, began),
        "nodes": node_lanes(past, run, began, span),
        "faults": fault_rows(past.faults.values(), began, span),
        "scenarios": fault_rows(past.scenarios, began, span),
        "quorum": [[t - began, ready] for t, ready in sorted(past.quorum)],
        "stops": stops(past, began, span),
        "violations": violations,
    }


def thin(past, verdict, limit):
    """If there are more sections than `limit`, keeps every k-th one. Also keeps all that belong to a violation, or
    wrote after their lease had ended."""
    if len(past.sections) <= limit:
        return past.sections
    named = {key_of(claim) for claim in claims_in(verdict)}
    step = len(past.sections) / limit
    return [section for number, section in enumerate(past.sections)
            if int(number / step) != int((number - 1) / step) or late_writes(section)
            or (section.process, section.id) in named]


def late_writes(section):
    """Returns the writes that a section made after its lease had ended. They are wrong if another client got the lock
    before them."""
    if section.fate != history.GRANTED:
        return []
    return [write for write in section.writes if write[0] > section.end]


def groups(past, sections, began):
    """Processes and their threads, with the number of sections of each thread. The columns have the same order."""
    found = {}
    for section in sections:
        threads = found.setdefault(section.process, {})
        threads[section.thread] = threads.get(section.thread, 0) + 1
    lanes = []
    for process, threads in found.items():
        first = past.workers.get(process, {})
        lifetime = past.lifetimes.get(process, (began, began))
        lanes.append({
            "name": process, "client": history.text(first, "client", "?"), "guard": bool(first.get("guard")),
            "fencing": bool(first.get("fencing")), "from": lifetime[0] - began, "to": lifetime[1] - began,
            "threads": [{"name": name, "count": count} for name, count in threads.items()]})
    return lanes


def columns(sections, began):
    names, errors, results = Index(), Index(), Index()
    out = {field: [] for field in ("id", "name", "wait", "took", "fate", "error", "held", "why", "until", "fence",
                                   "done", "result", "extends", "writes", "token")}
    late = []
    thread, ident, wait, fence = None, 0, 0, 0
    for number, section in enumerate(sections):
        if section.thread != thread:
            thread, ident, wait = section.thread, 0, began
        granted = section.fate == history.GRANTED
        out["id"].append(section.id - ident)
        out["name"].append(names(section.name))
        out["wait"].append(section.wait - wait)
        out["took"].append(section.answered - section.wait)
        out["fate"].append(section.fate)
        out["error"].append(errors(section.error))
        out["held"].append(section.end - section.answered if granted else 0)
        out["why"].append(section.why if granted else 0)
        out["until"].append(section.until - section.answered if granted and section.until is not None else 0)
        # null: the section has no fencing token. Otherwise, the difference to the previous token, which is a shorter
        # number.
        out["fence"].append(None if section.fence is None else section.fence - fence)
        out["done"].append(-1 if section.done is None else max(0, section.done - section.end) if granted else -1)
        out["result"].append(results(section.result))
        out["extends"].append(section.extends)
        out["writes"].append(len(section.writes))
        out["token"].append(section.token)
        late.extend([number, t - began, to, int(ok)] for t, to, ok in late_writes(section))
        ident, wait = section.id, section.wait
        fence = fence if section.fence is None else section.fence
    out["token"] = " ".join(token.replace(" ", "_") for token in out["token"])
    return {**out, "names": names.texts, "errors": errors.texts, "results": results.texts, "late": late}


def node_lanes(past, run, began, span):
    known = {node["id"]: node for node in run.get("nodes", []) if "id" in node}
    numbers = list(known) + sorted((node for node in past.nodes if node not in known), key=str)
    if past.nodes:  # a series may use only some of the nodes
        numbers = [number for number in numbers if number in past.nodes]
    lanes = []
    for number in numbers:
        node = known.get(number, {})
        spans = []
        for t, state, role in sorted(past.nodes.get(number, ())):
            if spans and spans[-1][1:] == [state, role]:
                continue
            spans.append([t - began, state, role])
        lanes.append({"id": number, "label": node.get("label") or f"node {number}",
                      "address": node.get("address", ""), "spans": spans})
    return lanes


def fault_rows(found, began, span):
    """Puts the faults into rows of the drawing, so that two at the same time do not hide each other."""
    ends = []
    rows = []
    for band in sorted(found, key=lambda band: band["from"]):
        begin = band["from"] - began
        end = span if band["to"] is None else max(begin, band["to"] - began)
        row = next((row for row, last in enumerate(ends) if last <= begin), len(ends))
        ends[row:row + 1] = [end]
        rows.append({**band, "from": begin, "to": end, "row": row, "unended": band["to"] is None})
    return rows


def stops(past, began, span):
    """The times when a process was stopped (SIGSTOP), and when it was killed."""
    spans, since = [], {}
    for t, process, what in sorted(past.process_marks):
        begun = since.pop(process, None)
        if begun is not None:
            spans.append({"process": process, "what": "stopped", "from": begun, "to": t - began})
        if what == "stopped":
            since[process] = t - began
        elif what == "died":
            spans.append({"process": process, "what": "died", "from": t - began, "to": t - began})
    spans += [{"process": process, "what": "stopped", "from": begun, "to": span} for process, begun in since.items()]
    return spans
