"""Runs the trials of short.list two at a time, and leaves nothing of them behind. `short` starts this. Words name the trials to run."""

import contextlib
import os
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
TESTNET = HERE.parent
# Most of a trial is waiting, but Chromium and a cluster can each keep a core busy.
AT_ONCE = 2
# These only wait, and so take none of those places.
IDLE = {"monitoring", "restarts", "stops"}
# Only for a trial that hangs; each has deadlines of its own.
LIMIT_SECONDS = 1800
# These are installed by their scripts, which keep Debian from starting a server of its own.
STORES = {"postgres", "etcd"}


@dataclass(frozen=True)
class Trial:
    """A line of short.list."""

    name: str
    needs: list[str]
    words: list[str]


class Attempt:
    """A trial that was started, with a process group and a temporary folder of its own."""

    def __init__(self, trial: Trial) -> None:
        self.trial = trial
        self.began = time.monotonic()
        self.folder = Path(tempfile.mkdtemp(prefix="rota-"))
        # PostgreSQL and tasks run as other users.
        self.folder.chmod(0o755)
        with open(self.folder / "output", "w") as output:
            self.process = subprocess.Popen(
                [sys.executable, "-B", "-u", *trial.words],
                cwd=TESTNET.parent,
                env=os.environ | {"TMPDIR": str(self.folder), "XDG_STATE_HOME": str(self.folder)},
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                start_new_session=True,
            )

    @property
    def seconds(self) -> float:
        return time.monotonic() - self.began

    def is_over(self) -> bool:
        return self.process.poll() is not None or self.seconds > LIMIT_SECONDS

    def report(self) -> bool:
        """Prints its line, and the output of one that has failed. Returns whether it has passed."""
        status = self.process.poll()
        verdict = "" if status == 0 else "  it hangs" if status is None else f"  exit {status}"
        print(f"{'✓' if status == 0 else '✕'} {self.trial.name:<16}{self.seconds:4.0f} s{verdict}")
        if status != 0:
            for line in (self.folder / "output").read_text(errors="replace").splitlines():
                print(f"    {line}")
            print(f"  Repeat it with:  testnet/trials/short {self.trial.name}")
        return status == 0

    def clean_up(self) -> None:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()
        # Members have sessions of their own, so a trial that was cut short leaves them running.
        for mark in self.folder.glob("*/store.kind"):
            subprocess.run([TESTNET / "down", "--clean", "--dir", mark.parent], stdout=subprocess.DEVNULL)
        shutil.rmtree(self.folder, ignore_errors=True)


def read_list(path: Path) -> list[Trial]:
    trials = []
    for number, line in enumerate(path.read_text().splitlines(), start=1):
        words = shlex.split(line, comments=True)
        if len(words) >= 3:
            trials.append(Trial(words[0], [] if words[1] == "-" else words[1].split(","), words[2:]))
        elif words:
            sys.exit(f"{path}, line {number}: write a name, what it needs or -, and the words for Python.")
    return trials


def install(needs: set[str]) -> None:
    """Done before any trial starts, since apt works for one caller at a time."""
    commands = [[str(TESTNET / "packages"), *sorted(needs - STORES)]]
    commands += [[str(TESTNET / store), "install"] for store in sorted(needs & STORES)]
    for command in commands:
        if status := subprocess.run(command).returncode:
            sys.exit(status)


def run_all(trials: list[Trial]) -> list[bool]:
    """Whether each has passed, in the order of their ends."""
    waiting = list(trials)
    running: list[Attempt] = []
    outcomes = []
    try:
        while waiting or running:
            while waiting and sum(attempt.trial.name not in IDLE for attempt in running) < AT_ONCE:
                running.append(Attempt(waiting.pop(0)))
            time.sleep(0.1)
            for attempt in [attempt for attempt in running if attempt.is_over()]:
                outcomes.append(attempt.report())
                attempt.clean_up()
                running.remove(attempt)
    finally:
        for attempt in running:
            attempt.clean_up()
    return outcomes


def main(names: list[str]) -> int:
    trials = read_list(HERE / "short.list")
    known = [trial.name for trial in trials]
    if unknown := [name for name in names if name not in known]:
        print(f"There is no short trial {unknown[0]}. Name some of these, or none for all: {' '.join(known)}", file=sys.stderr)
        return 2
    chosen = [trial for trial in trials if not names or trial.name in names]
    for number in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, lambda number, _: sys.exit(128 + number))
    install({need for trial in chosen for need in trial.needs})
    outcomes = run_all(chosen)
    print(f"{outcomes.count(True)} passed, {outcomes.count(False)} failed")
    return int(not all(outcomes))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
