"""Holds a worker library against the protocol:  python3 suite.py [--only WORD] COMMAND...

COMMAND starts the application that docs/reference/worker-protocol.md describes. This needs only Python 3.9 or later.
"""

from __future__ import annotations

import argparse
import shutil
import sys
import traceback

# Importing these registers their cases.
import deploy_cases  # noqa: F401
import run_cases  # noqa: F401
from fake_node import eventually
from scene import CASES, Case, Scene, equal


def passes(function: Case, command: list[str]) -> bool:
    title = function.__name__.replace("_", " ")
    with Scene(command) as scene:
        try:
            function(scene)
            equal(scene.node.book.violations, [])
        except Exception:
            print(f"✕ {title}", traceback.format_exc(), *set(scene.node.book.violations), scene.errors[-2000:], sep="\n  ", flush=True)
            return False
    print("✓", title, flush=True)
    return True


def main() -> bool:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", default="", metavar="WORD", help="the cases whose names have this word")
    parser.add_argument("command", nargs=argparse.REMAINDER)
    given = parser.parse_args()
    cases = [function for function in CASES if given.only.replace(" ", "_") in function.__name__]
    if not given.command or not shutil.which(given.command[0]):
        parser.error("name the command that starts your application")
    if not cases:
        parser.error(f"no case is called {given.only}")
    with Scene(given.command) as scene:
        process = scene.start()
        eventually(lambda: scene.node.requests or process.poll() is not None, "the application calls a node")
        if not scene.node.requests:
            sys.exit(f"The application has ended with {process.returncode} before it called a node.\n{scene.errors}")
    return all([passes(function, given.command) for function in cases])


if __name__ == "__main__":
    sys.exit(not main())
