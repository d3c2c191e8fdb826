"""Runs and kills `rota-master store move`."""

import array
import contextlib
import fcntl
import json
import os
import subprocess
import tempfile
import termios
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from harness.cluster import PROGRAMS, ROOT

TARGETS = ["postgres", "etcd"]
# A move prints about 220 bytes of progress, and retires the old store after about 170. No line is longer than this.
LINE_BYTES = 30


class Move:
    """The move of the SQLite store that `folder`/store.url names."""

    def __init__(self, folder: Path, new: str, environment: dict[str, str] | None) -> None:
        self.file = folder / "store.url"
        self.old, self.new, self.environment = self.file.read_text().strip(), new, environment
        (folder / "new.url").write_text(new)
        self.words = ["store", "move", "--store-file", str(self.file), "--to-file", str(folder / "new.url"), "-o", "json"]

    def master(self, *words: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([PROGRAMS / "rota-master", *words], env=self.environment, text=True, capture_output=True)

    def refusal(self, *words: str) -> str:
        done = self.master(*words)
        assert done.returncode == 1, done
        return done.stderr

    def kill(self, after_bytes: int, delay: float = 0) -> None:
        """Kills a move once it has printed so much progress. Its pipe is full soon after that, so it cannot run far ahead."""
        reader, writer = os.pipe()
        mark = fcntl.fcntl(writer, fcntl.F_SETPIPE_SZ, 4096) - LINE_BYTES
        os.write(writer, b" " * (mark - after_bytes))
        filled = array.array("i", [0])
        with subprocess.Popen([PROGRAMS / "rota-master", *self.words], env=self.environment, stderr=writer) as process:
            try:
                deadline = time.monotonic() + 60
                while filled[0] < mark and process.poll() is None:
                    assert time.monotonic() < deadline, "the move has stalled, or its error does not fit into the pipe"
                    time.sleep(0.001)
                    fcntl.ioctl(reader, termios.FIONREAD, filled)
                time.sleep(delay)
            finally:
                process.kill()
                os.close(reader)
                os.close(writer)
        new, old = (self.master("store", "show", "--store", url) for url in (self.new, self.old))
        assert all(done.returncode == 0 or "rota-master store move" in done.stderr for done in (old, new)), (old, new)
        # The first line has the store's id.
        assert not old.stdout or old.stdout.split(",")[0] not in new.stdout, "both stores hold the cluster"

    def finish(self) -> Any:
        """Returns the counts of what has moved."""
        mode = self.file.stat().st_mode
        done = self.master(*self.words)
        assert done.returncode == 0, done.stderr
        assert (self.file.read_text().strip(), self.file.stat().st_mode) == (self.new, mode)
        assert "has moved" in self.refusal("store", "show", "--store", self.old)
        return json.loads(done.stdout)["moved"]


@contextlib.contextmanager
def server(store: str, environment: dict[str, str] | None = None) -> Iterator[str]:
    """The URL of an empty store."""
    with tempfile.TemporaryDirectory(prefix="rota-move-") as folder:
        os.chmod(folder, 0o755)
        script = ROOT / "testnet" / store
        try:
            yield subprocess.check_output([script, "start", f"{folder}/store"], env=environment, text=True).strip()
        finally:
            subprocess.run([script, "remove", f"{folder}/store"], env=environment, check=True)
