"""Statistics. Single times on a shared machine mean little. So clients take turns, each batch is compared with the
matching batch of another client, and the median of these ratios is reported."""
import statistics

PERCENTS = (0, 1, 5, 10, 20, 30, 40, 50, 60, 70, 80, 90, 95, 98, 99, 99.5, 99.9, 100)


def quantile(ordered, percent):
    """The value that `percent` of the sorted values do not exceed, computed as in bench/samples.cpp."""
    return ordered[min(len(ordered) - 1, int(percent / 100 * len(ordered)))]


def spread(values):
    """Returns the quantiles of the values, or None if there are no values. The report page leaves None out."""
    if not values:
        return None
    ordered = sorted(values)
    return {"n": len(ordered), "p50": quantile(ordered, 50), "p95": quantile(ordered, 95), "p99": quantile(ordered, 99),
            "max": ordered[-1]}


def distribution(values):
    ordered = sorted(values)
    return [[percent, quantile(ordered, percent)] for percent in PERCENTS] if ordered else []


def ratio(of, to):
    """Returns the median ratio of two clients. Both lists have one value per batch, and values at the same position are
    compared. A batch without a value (None) is left out."""
    pairs = [a / b for a, b in zip(of, to) if a is not None and b]
    return statistics.median(pairs) if pairs else None


def median(values):
    return statistics.median(values) if values else None


def overlaps(holds):
    """Counts the holds that began before an earlier one had ended. Each is a pair of times."""
    count, latest = 0, 0
    for began, ended in sorted(holds):
        count += began < latest
        latest = max(latest, ended)
    return count


def shares_apart(shares):
    """Returns how unevenly processes got a lock: the largest share divided by the smallest. None if the smallest is
    0."""
    return max(shares) / min(shares) if shares and min(shares) > 0 else None
