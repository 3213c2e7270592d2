"""What people see after a sale, on 80 columns."""
from collections.abc import Mapping

from .audit import DAMAGE
from .sale import Result
from .settings import DEADLINE_MS


def row(what: str, wanted: int, found: int) -> str:
    return f"  {what:<53}{wanted:>7}{found:>8}   {'ok' if found == wanted else 'WRONG'}"


def counts(title: str, numbers: Mapping[str, int]) -> list[str]:
    if not numbers:
        return []
    return ["", title] + [f"  {count:5}  {what}" for what, count in sorted(numbers.items(), key=lambda one: -one[1])]


def table(result: Result) -> str:
    found, settings = result.findings, result.settings
    lines = [f"  {'':<53}{'wanted':>7}{'found':>8}",
             row("items sold", found.items, found.sold),
             row("items left in stock", 0, found.left),
             row("lines in the ledger", found.items, found.ledger_lines)]
    lines += [row(DAMAGE[what], 0, count) for what, count in found.damage.items()]
    lines += ["", f"{settings.customers} customers; {result.clicks - settings.customers} clicked twice, "
                  f"and {result.asked_later} asked again after the sale.",
              f"The last one had an answer after {result.seconds:.1f} s."]
    if settings.rate:
        lines.append(f"About {settings.customers / result.seconds:.0f} arrived per second; "
                     f"{result.turned_away} could not be served within {DEADLINE_MS} ms.")
    lines += counts("Requests that had to be sent again:", result.repeats)
    lines += counts("Mistakes that a safeguard prevented:", result.caught)
    if result.faults or result.missed:
        lines += ["", "Faults meanwhile:", *(f"  {fault}" for fault in result.faults),
                  *(f"  WITHOUT EFFECT: {fault}" for fault in result.missed)]
    return "\n".join([*lines, "", verdict(result)])


def verdict(result: Result) -> str:
    if result.findings.perfect:
        return f"All {result.findings.items} items were sold, and each of them once."
    return "THERE IS DAMAGE" + (f", without {', '.join(result.settings.without)}." if result.settings.without else
                                ", and no safeguard was missing: this must not happen.")
