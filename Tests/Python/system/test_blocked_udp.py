"""A firewall that passes only TCP."""

import subprocess

from harness.cluster import command_of


def test_a_node_without_udp_does_all_its_work(root: None) -> None:
    subprocess.run(command_of("blocked_udp"), check=True)
