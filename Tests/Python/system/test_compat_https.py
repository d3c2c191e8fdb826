"""Each kind of client refuses a cluster's certificate, and takes it after the line that docs/reference/compat.md gives."""

import contextlib
import re
import shlex
import subprocess
import sys
from pathlib import Path

from harness.cluster import ROOT, Cluster
from harness.secure_cluster import secure_url, turn_https_on

PAGE = (ROOT / "docs/reference/compat.md").read_text().split("## HTTPS")[1].split("\n## ")[0]
ADVICE = dict(re.findall(r"^\| ([\w ]*\w)[^|]*\| `(.*)` \|$", PAGE, re.M))
SOURCES = {
    "Get.java": "class Get { public static void main(String[] url) throws Exception { new java.net.URL(url[0]).openStream(); } }",
    "get.go": 'package main\nimport ("net/http"; "os")\nfunc main() { if _, e := http.Get(os.Args[1]); e != nil { panic(e) } }',
}
CLIENTS = {
    "curl": ["curl", "-fsS"],
    "Go": ["go", "run", "get.go"],
    "Python with requests": [sys.executable, "-c", "import requests, sys; requests.get(sys.argv[1])"],
    "other Python": [sys.executable, "-c", "import urllib.request, sys; urllib.request.urlopen(sys.argv[1])"],
    "Node": ["node", "-e", "require('https').get(process.argv[1], answer => answer.resume())"],
    "Java": ["java", "-Djavax.net.ssl.trustStore=trusted", "-Djavax.net.ssl.trustStorePassword=changeit", "Get.java"],
}


def call(line: str, folder: Path) -> subprocess.CompletedProcess[str]:
    # This machine's own Java stays as it is.
    line = line.replace("-cacerts", "-keystore trusted -storepass changeit").replace("/etc/rota", str(folder))
    return subprocess.run(line, shell=True, cwd=folder, text=True, capture_output=True)


def test_each_client_takes_the_authority_as_the_manual_says() -> None:
    assert ADVICE.keys() == CLIENTS.keys(), "every line of the page has its client"
    with Cluster() as cluster, contextlib.ExitStack() as processes:
        cluster.add_flags("n1", "--compat", "ping")
        folder = Path(turn_https_on(cluster, processes)).parent
        for name, source in SOURCES.items():
            (folder / name).write_text(source)
        for number, (kind, words) in enumerate(CLIENTS.items()):
            ping = shlex.join([*words, f"{secure_url(cluster, 'n1')}/ping/{cluster.token}/client-{number}?create=1"])
            assert "certifica" in call(ping, folder).stderr, f"{kind} refuses the certificate"
            trusting = call(f"{ADVICE[kind]} && {ping}", folder)
            assert trusting.returncode == 0, trusting.stderr
            assert cluster.ask("GET", f"jobs/client-{number}")["name"], "until it is told of the authority"
