"""Chains beside plain jobs, all due every second, with the store 5 ms away. Words: the stores (etcd and postgres)."""

import sys

from harness.far_store import measure


def main(words: list[str]) -> None:
    for store in words or ["etcd", "postgres"]:
        alone = max(measure(store, pairs=0, seconds=60).ends)
        for pairs in 12, 50:
            ours = max(measure(store, pairs, seconds=60).ends)
            print(f"BENCH plain-end-beside-{pairs}-chains-{store} {ours:.0f} {alone:.0f} ms {alone / ours:.2f}")


if __name__ == "__main__":
    main(sys.argv[1:])
