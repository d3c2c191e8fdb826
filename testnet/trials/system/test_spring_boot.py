"""The Java library in a Spring Boot 3 application and in a modular one, against real nodes."""

import contextlib
import os
import re
import socket
import subprocess
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest

import java_library
from cluster import ROOT, Cluster, eventually

pytestmark = pytest.mark.xdist_group("spring_boot")

MODULAR = """package plain;
public class Main {
    record Month(int pages) {}
    @rota.RotaJob(value = "modular", due = "-", payload = "{\\"pages\\": 7}")
    void close(Month month, rota.Run run) { run.log(month.pages() + " pages"); }
    public static void main(String[] words) throws Exception {
        try (var worker = new rota.Worker("plain").register(new Main()).start()) {
            System.in.read();
        }
    }
}"""


@dataclass
class Shop:
    """The compiled application."""

    folder: Path
    jar: str
    spring: str

    @contextlib.contextmanager
    def start(self, log: Path, *properties: str, without: str = "^$", **variables: str) -> Iterator[Callable[[str], str]]:
        """Yields a function that sends a line and returns the answer. Jars whose names match `without` are left out."""
        jars = [jar for jar in self.spring.split(":") if not re.search(without, Path(jar).name)]
        common = "spring.main.banner-mode=off", "spring.jackson.property-naming-strategy=SNAKE_CASE", "spring.jmx.enabled=true"
        command = ["java", *java_library.SHORT_LIVED, "-cp", ":".join([str(self.folder), self.jar, *jars]), "shop.Shop"]
        command += [f"--{text}" for text in (*common, *properties)]
        environment = {name: value for name, value in os.environ.items() if not name.startswith("ROTA_")} | variables
        pipe = subprocess.PIPE
        with open(log, "w") as err, subprocess.Popen(command, env=environment, stdin=pipe, stdout=pipe, stderr=err, text=True) as process:

            def ask(line: str) -> str:
                assert process.stdin and process.stdout
                print(line, file=process.stdin, flush=True)
                for answer in process.stdout:
                    if answer.startswith("> "):
                        return answer[2:].strip()
                    print(answer, end="", file=err, flush=True)
                raise AssertionError(log.read_text())

            yield ask
            process.communicate()
        assert process.returncode == 0, log.read_text()


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Shop:
    spring = java_library.spring_classpath() or pytest.skip("it needs Spring Boot in SPRING_CLASSPATH, or micromamba to fetch that")
    folder = tmp_path_factory.mktemp("shop")
    jar = java_library.build_jar(folder, spring=spring)
    subprocess.run(["javac", "-cp", f"{jar}:{spring}", "-d", folder, ROOT / "testnet/trials/spring_boot/Shop.java"], check=True)
    return Shop(folder, jar, spring)


@pytest.fixture(scope="module")
def cluster() -> Iterator[Cluster]:
    with Cluster() as running:
        yield running


def test_properties_alone_make_a_worker(shop: Shop, cluster: Cluster, tmp_path: Path) -> None:
    log, token = tmp_path / "log", tmp_path / "token"
    token.write_text(cluster.worker_token("shop"))
    earlier = {"items": [{"name": "faulty", "spec": {"worker": {"handler": "faulty"}}}]}
    headers = {"Authorization": f"Bearer {token.read_text()}"}
    eventually(lambda: cluster.session.post(f"{cluster.url_of('n1')}/v1/apply?from=shop&build=6", json=earlier, headers=headers).ok)
    uid = cluster.ask("GET", "jobs/faulty")["uid"]
    common = "rota.app=shop", "rota.build=7", f"rota.url={cluster.url_of('n1')}"
    with shop.start(log, *common, f"rota.token-file={token}", "rota.slots=3", "rota.grace=1s", "spring.profiles.active=jobs") as ask:
        eventually(lambda: ask("health") == "UP" and "has the handlers" in log.read_text())
        (worker,) = eventually(lambda: [found for found in cluster.all("workers") if found["app"] == "shop" and found.get("slots")])
        assert (worker["build"], worker["slots"]) == (7, 3)
        assert not cluster.ask("GET", "jobs/count")["spec"].get("schedule")
        assert cluster.ask("GET", "jobs/broken")["uid"] == uid, "the job is renamed"

        with shop.start(tmp_path / "setter", *common, ROTA_TOKEN_FILE=str(token)) as setter:
            assert (setter("workers"), setter("health")) == ("[false]", "UNKNOWN"), "without handlers it starts no worker"
            assert (setter("rollback a"), setter("commit b")) == ("deferred", "deferred")
        assert re.findall(r"setting timer (\w) of job absent has failed", (tmp_path / "setter").read_text()) == ["b"]
        assert "timer undone" not in (tmp_path / "setter").read_text(), "its savepoint was rolled back"
        eventually(lambda: 'shipped b from {"all_items":[{"sku":"b"}]}' in log.read_text())
        assert "shipped a" not in log.read_text()

        assert (ask("start count"), ask("start broken")) == ("succeeded {mdc=true}", "failed {}")
        assert re.search(r"\[broken\] run \w+ of job broken has failed\s+java.lang.IllegalStateException: out of stock", log.read_text())

        renewed = cluster.ask("POST", "tokens", {"name": "renewed", "role": "worker", "app": "shop"})["token"]
        (old,) = [found["id"] for found in cluster.all("tokens") if found["name"] == "shop"]
        cluster.rota("token", "rm", old, "--yes")
        eventually(lambda: ask("health") == "DOWN")
        token.write_text(renewed)
        eventually(lambda: ask("health") == "UP")


def test_an_outage_of_rota_leaves_the_application_healthy(shop: Shop, tmp_path: Path) -> None:
    with socket.socket() as refusing:
        refusing.bind(("127.0.0.1", 0))
        url = f"rota.url=http://127.0.0.1:{refusing.getsockname()[1]}"
        with shop.start(tmp_path / "log", "rota.app=shop", url, "rota.token=any", "spring.profiles.active=jobs") as ask:
            assert (ask("health"), ask("overall")) == ("DISCONNECTED", "UP")


def test_it_backs_off_for_a_worker_of_the_application(shop: Shop, tmp_path: Path) -> None:
    with shop.start(tmp_path / "log", "rota.app=shop", "spring.profiles.active=own") as ask:
        assert (ask("workers"), ask("health")) == ("[false]", "none")


def test_it_needs_no_token_and_neither_jackson_nor_the_actuator(shop: Shop, tmp_path: Path) -> None:
    with shop.start(tmp_path / "log", "rota.app=shop", without="jackson|actuator") as ask:
        assert ask("workers") == "[false]"


def test_the_same_jar_is_a_module_that_needs_only_the_jdk(shop: Shop, cluster: Cluster, tmp_path: Path) -> None:
    (tmp_path / "module-info.java").write_text("module plain { requires rota; opens plain to rota; }")
    (tmp_path / "Main.java").write_text(MODULAR)
    subprocess.run(["javac", "-p", shop.jar, "-d", "out", "module-info.java", "Main.java"], cwd=tmp_path, check=True)
    command = ["java", *java_library.SHORT_LIVED, "-p", f"{shop.jar}:out", "-m", "plain/plain.Main"]
    environment = os.environ | {"ROTA_URL": cluster.url_of("n1"), "ROTA_TOKEN": cluster.worker_token("plain")}
    with subprocess.Popen(command, cwd=tmp_path, env=environment, stdin=subprocess.PIPE) as process:
        eventually(lambda: process.poll() is not None or "modular" in [job["name"] for job in cluster.all("jobs")])
        assert "7 pages" in cluster.rota("job", "run", "modular", "--follow")
