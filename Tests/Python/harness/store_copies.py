"""Copies of a running store, made with the tools of its server."""

import contextlib
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from harness.cluster import PROGRAMS, ROOT
from harness.fleet import Fleet


def start_server(kind: str, folder: Path, stack: contextlib.ExitStack) -> str:
    script = ROOT / "testnet" / kind
    stack.callback(subprocess.run, [script, "remove", folder], check=True)
    return subprocess.check_output([script, "start", folder, "--while", str(os.getpid())], text=True).strip()


def base_backup(url: str, original: Path, folder: Path, *options: str) -> Path:
    """Prepares `folder` for testnet/postgres with the files of the server in `original`, and returns the data folder."""
    folder.mkdir()
    place = Path(tempfile.mkdtemp(prefix="rota-postgres.", dir="/var/tmp"))
    (folder / "place").write_text(f"{place}\n")
    shutil.copy(original / "password", folder)
    subprocess.run(["pg_basebackup", "--checkpoint=fast", "--no-sync", "-d", url, "-D", place / "data", *options], check=True)
    if os.getuid() == 0:
        subprocess.run(["chown", "-R", "postgres:", place], check=True)
    return place / "data"


def copy_store(fleet: Fleet, name: str, stack: contextlib.ExitStack, is_snapshot: bool = False) -> str:
    """The URL of a new copy; for PostgreSQL a dump in another database, or a snapshot as a server of its own."""
    folder = fleet.folder / f"{name}-store"
    if fleet.store.startswith("sqlite"):
        subprocess.run([PROGRAMS / "rota-master", "store", "backup", "--store", fleet.store, "--to", folder], check=True)
        return f"sqlite://{folder}"
    if fleet.store.startswith("etcd"):
        etcdctl, snapshot = ["env", "ETCDCTL_API=3", "etcdctl", "snapshot"], f"{folder}.db"
        subprocess.run([*etcdctl, "save", snapshot, "--endpoints", fleet.store.split("/")[2]], check=True, capture_output=True)
        subprocess.run([*etcdctl, "restore", snapshot, "--data-dir", folder / "data"], check=True, capture_output=True)
        return start_server("etcd", folder, stack)
    if is_snapshot:
        base_backup(fleet.store, fleet.folder / "store", folder)
        return start_server("postgres", folder, stack)
    url = f"{fleet.store.rpartition('/')[0]}/{name}"
    subprocess.run(["psql", "-Xq", fleet.store, "-c", f"CREATE DATABASE {name}"], check=True)
    dump = subprocess.check_output(["pg_dump", "--schema=rota", "--schema=rota_logs", fleet.store])
    subprocess.run(["psql", "-Xq", "-v", "ON_ERROR_STOP=1", url], input=dump, check=True, stdout=subprocess.DEVNULL)
    return url
