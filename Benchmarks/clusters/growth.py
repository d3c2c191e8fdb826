"""Compares what commands read at two sizes, one ten times the other: growth [sqlite] [postgres] [etcd] [short | JOBS]

It fails if an everyday command reads more than twice as much. Except in the short form, it also shows a node's background work.
"""

import sys

from harness.cluster import STORES
from harness.growth import FULL, SHORT, compare


def main(words: list[str]) -> None:
    counts = [int(word) for word in words if word.isdecimal()]
    if any(word not in [*STORES, "short"] and not word.isdecimal() for word in words) or any(count < 600 for count in counts):
        sys.exit("Write any of sqlite, postgres and etcd, and either short or a number of jobs from 600 up.")
    faults = []
    for store in [word for word in words if word in STORES] or STORES:
        size = (SHORT if "short" in words else FULL)[store]
        faults += compare(store, size._replace(jobs=counts[0]) if counts else size, is_full="short" not in words)
    sys.exit("\n".join(faults) or None)


if __name__ == "__main__":
    main(sys.argv[1:])
