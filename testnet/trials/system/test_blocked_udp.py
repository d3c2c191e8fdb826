"""A firewall that passes only TCP."""

import subprocess
import sys

from cluster import ROOT


def test_a_node_without_udp_does_all_its_work(root: None) -> None:
    subprocess.run([sys.executable, "-B", ROOT / "testnet/trials/blocked_udp.py"], check=True)
