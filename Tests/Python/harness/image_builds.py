"""Settings for tests that build Rota's images from the programs under test."""

import os
from pathlib import Path

from harness.cluster import PROGRAMS, ROOT

# All such tests share the Debian on which the images are based.
CACHE = ROOT / ".build/image-cache"
# No process and no mount outlives a command that is started with these words.
ISOLATED = ["unshare", "--mount", "--ipc", "--pid", "--mount-proc", "--kill-child", "catatonit", "--"]


def podman_settings(home: Path) -> dict[str, str]:
    """Writes settings that keep Podman's state in `home`, and returns the variables that name them."""
    (home / "storage.conf").write_text(f'[storage]\ndriver = "overlay"\ngraphroot = "{home}/storage"\nrunroot = "{home}/run"\n')
    # The runtime and the limits suit a machine that is a container itself.
    (home / "containers.conf").write_text(
        f'[engine]\nruntime = "runc"\ncgroup_manager = "cgroupfs"\nevents_logger = "none"\nlock_type = "file"\ntmp_dir = "{home}/libpod"\n'
        '[containers]\ndefault_ulimits = ["nofile=1024:1024", "nproc=1024:1024"]\nlog_driver = "k8s-file"\n'
        f'[network]\nnetwork_backend = "netavark"\nnetwork_config_dir = "{home}/networks"\n'
    )
    return {"CONTAINERS_STORAGE_CONF": str(home / "storage.conf"), "CONTAINERS_CONF": str(home / "containers.conf")}


def build_variables(home: Path) -> dict[str, str]:
    # The programs of a debug build are large, and compressing them well would take minutes.
    quick = {"DPKG_DEB_COMPRESSOR_TYPE": "none", "GZIP": "-1"}
    return os.environ | podman_settings(home) | quick | {"ROTA_PROGRAMS": str(PROGRAMS), "XDG_CACHE_HOME": str(CACHE)}
