"""Builds the manual's first worker in a package of its own, which gets Rota's last commit by a git URL, and runs it."""

import os
import re
import subprocess

from harness.cluster import ROOT, Cluster, check, eventually

with Cluster() as cluster:
    package, clone = cluster.folder / "billing", cluster.folder / "rota"
    subprocess.run(["git", "clone", "--quiet", "--bare", ROOT, clone], check=True)
    commit = subprocess.check_output(["git", "-C", clone, "rev-parse", "HEAD"], text=True).strip()
    (package / "Sources/billing").mkdir(parents=True)
    manual = (ROOT / "docs/jobs/workers.md").read_text()
    (package / "Sources/billing/main.swift").write_text(re.search(r"```swift\n(.*?)```", manual, re.S)[1])
    (package / "Package.swift").write_text(f"""// swift-tools-version: 6.3
import PackageDescription
let package = Package(
    name: "billing",
    dependencies: [.package(url: "file://{clone}", revision: "{commit}")],
    targets: [.executableTarget(name: "billing", dependencies: [.product(name: "RotaWorker", package: "rota")])]
)
""")
    subprocess.run(["swift", "build", "--quiet"], cwd=package, check=True)
    modules = sorted(path.stem for path in (package / ".build/debug/Modules").glob("*.swiftmodule"))
    check(f"it compiles, with only {modules}", modules == ["HTTPClient", "RotaWorker", "billing"])
    environment = os.environ | {"ROTA_URL": cluster.url_of("n1"), "ROTA_TOKEN": cluster.worker_token("billing")}
    with subprocess.Popen([package / ".build/debug/billing"], env=environment) as worker:
        try:
            job = eventually(lambda: list(cluster.all("jobs")))[0]["name"]
            cluster.rota("job", "run", job, "--wait")
            print(cluster.rota("worker", "list"), eventually(lambda: cluster.rota("run", "logs", job)), sep="")
        finally:
            worker.terminate()
    check("it has declared its job, run it once, and left", len(list(cluster.all("runs"))) == 1 and worker.returncode == 0)
