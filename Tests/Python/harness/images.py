"""Small images of BusyBox, made without a registry or a container engine."""

import hashlib
import io
import json
import platform
import subprocess
import tarfile
from pathlib import Path


def add(archive: tarfile.TarFile, name: str, content: bytes) -> None:
    entry = tarfile.TarInfo(name)
    entry.size = len(content)
    entry.mode = 0o755
    archive.addfile(entry, io.BytesIO(content))


def layer() -> bytes:
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as archive:
        add(archive, "bin/busybox", Path("/bin/busybox").read_bytes())
        for name in subprocess.check_output(["/bin/busybox", "--list"], text=True).split():
            link = tarfile.TarInfo(f"bin/{name}")
            link.type = tarfile.SYMTYPE
            link.linkname = "busybox"
            if name != "busybox":
                archive.addfile(link)
    return packed.getvalue()


def write(path: Path, name: str, command: list[str], **config: str) -> Path:
    """Writes the image `name`, as `podman save` would."""
    files = layer()
    settings = {
        "architecture": "arm64" if platform.machine() == "aarch64" else "amd64",
        "os": "linux",
        "config": {"Cmd": command, "Env": ["PATH=/bin"], **config},
        "rootfs": {"type": "layers", "diff_ids": ["sha256:" + hashlib.sha256(files).hexdigest()]},
    }
    with tarfile.open(path, "w") as archive:
        add(archive, "layer.tar", files)
        add(archive, "config.json", json.dumps(settings).encode())
        add(archive, "manifest.json", json.dumps([{"Config": "config.json", "RepoTags": [name], "Layers": ["layer.tar"]}]).encode())
    return path
