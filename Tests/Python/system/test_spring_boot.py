"""The Java library in an application of Spring Boot, and in a modular one, against real nodes."""

import contextlib
import os
import re
import socket
import subprocess
import zipfile
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from pathlib import Path

import pytest

from harness import java_library
from harness.cluster import FIXTURES, Cluster, eventually

pytestmark = pytest.mark.xdist_group("spring_boot")

# Neither Debian nor conda-forge has Boot 4, so it is tested where its jars are given.
BOOT_4 = os.environ.get("SPRING_BOOT_4_CLASSPATH", "")
BOOTS = [3, 4] if BOOT_4 else [3]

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

    boot: int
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
            err.write(process.communicate()[0])
        assert process.returncode == 0, log.read_text()


def classpath(boot: int) -> str:
    return BOOT_4 if boot == 4 else java_library.spring_classpath() or pytest.skip("it needs Spring Boot 3; see contributing/tests.md")


@pytest.fixture(scope="module")
def jar(tmp_path_factory: pytest.TempPathFactory) -> str:
    """One jar for both versions. As in pom.xml, only what Boot 3 lacks is compiled against Boot 4."""
    return java_library.build_jar(tmp_path_factory.mktemp("jar"), spring=":".join(map(classpath, BOOTS)))


@pytest.fixture(scope="module", params=BOOTS, ids="boot{}".format)
def shop(request: pytest.FixtureRequest, jar: str, tmp_path_factory: pytest.TempPathFactory) -> Shop:
    folder, spring = tmp_path_factory.mktemp("shop"), classpath(request.param)
    source = (FIXTURES / "spring_boot/Shop.java").read_text()
    if request.param == 4:
        source = source.replace("boot.actuate.health.", "boot.health.actuate.endpoint.")
    (folder / "Shop.java").write_text(source)
    subprocess.run(["javac", "-cp", f"{jar}:{spring}", "-d", folder, folder / "Shop.java"], check=True)
    return Shop(request.param, folder, jar, spring)


@pytest.fixture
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
        assert "shipped a" not in log.read_text() and "left out" not in log.read_text()

        assert (ask("start count"), ask("start broken")) == ("succeeded {mdc=true}", "failed {}")
        assert re.search(r"\[broken\] run \w+ of job broken has failed\s+java.lang.IllegalStateException: out of stock", log.read_text())

        renewed = cluster.ask("POST", "tokens", {"name": "renewed", "role": "worker", "app": "shop"})["token"]
        (old,) = [found["id"] for found in cluster.all("tokens") if found["name"] == "shop"]
        cluster.rota("token", "rm", old, "--yes")
        eventually(lambda: ask("health") == "DOWN")
        token.write_text(renewed)
        eventually(lambda: ask("health") == "UP")

        # Spring 7 does that to the contexts that it keeps between tests.
        assert ask("restart") == "done"
        assert ask("start count") == "succeeded {mdc=true}"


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
    with shop.start(tmp_path / "log", "rota.app=shop", without="jackson|actuator|health") as ask:
        assert ask("workers") == "[false]"
    assert re.findall(r"the ([\w' ]+) is left out", (tmp_path / "log").read_text()) == ["application's JSON mapper", "health indicator"]


def test_an_application_that_does_not_use_it_starts(shop: Shop, tmp_path: Path) -> None:
    with shop.start(tmp_path / "log") as ask:
        assert (ask("workers"), ask("health")) == ("[]", "none")
    assert "TypeNotPresent" not in (tmp_path / "log").read_text(), "the first releases of Spring 7 do not merely warn of that"


def test_it_takes_the_jackson_that_boot_prefers(shop: Shop, tmp_path: Path) -> None:
    other = "tools.jackson.databind.json.JsonMapper" if shop.boot == 3 else "com.fasterxml.jackson.databind.ObjectMapper"
    second_mapper = [f"spring.main.sources={other}"] if BOOT_4 else []
    jacksons = [path for boot in reversed(BOOTS) for path in classpath(boot).split(":") if Path(path).name.startswith("jackson")]
    with replace(shop, spring=":".join([*jacksons, shop.spring])).start(tmp_path / "log", *second_mapper) as ask:
        assert ask("mapper") == {3: "WithJackson2", 4: "WithJackson3"}[shop.boot]


def test_the_health_indicator_can_be_turned_off(shop: Shop, tmp_path: Path) -> None:
    with shop.start(tmp_path / "log", "rota.app=shop", "management.health.rota.enabled=false") as ask:
        assert ask("health") == "none"


def test_a_jar_that_is_built_without_its_integrations_starts(shop: Shop, tmp_path: Path) -> None:
    """Warnings are errors in the build, so this also finds what Spring has deprecated."""
    core = [path for path in shop.spring.split(":") if not re.search("jackson|actuator|health", Path(path).name)]
    partial = java_library.build_jar(tmp_path, spring=":".join(core))
    with replace(shop, jar=partial).start(tmp_path / "log", "rota.app=shop") as ask:
        assert (ask("workers"), ask("health")) == ("[false]", "none")
    assert (tmp_path / "log").read_text().count("is left out") == 2


def test_only_classes_behind_a_condition_refer_to_optional_ones(jar: str) -> None:
    """Whatever both versions do not have in Spring's core is optional. A class file has slashes in references, and dots in texts."""

    def classes(boot: int) -> set[str]:
        core = [path for path in classpath(boot).split(":") if re.search(r"/spring-(aop|beans|co|tx|boot-(\d|autoconfigure))[^/]*$", path)]
        return {name.removesuffix(".class") for path in core for name in zipfile.ZipFile(path).namelist()}

    certain, optional = set.intersection(*map(classes, BOOTS)), set()
    with zipfile.ZipFile(jar) as archive:
        for name in filter(re.compile(r"rota/.*\.class").match, archive.namelist()):
            if set(re.findall(r"(?:org|com|tools|jakarta)/[\w/$]+", archive.read(name).decode("latin-1"), re.A)) - certain:
                optional.add(Path(name).stem.split("$")[0])
    assert optional == {name for boot in BOOTS for name in (f"WithJackson{boot - 1}", f"WithBoot{boot}Health")}


def test_the_same_jar_is_a_module_that_needs_only_the_jdk(jar: str, cluster: Cluster, tmp_path: Path) -> None:
    (tmp_path / "module-info.java").write_text("module plain { requires rota; opens plain to rota; }")
    (tmp_path / "Main.java").write_text(MODULAR)
    subprocess.run(["javac", "-p", jar, "-d", "out", "module-info.java", "Main.java"], cwd=tmp_path, check=True)
    command = ["java", *java_library.SHORT_LIVED, "-p", f"{jar}:out", "-m", "plain/plain.Main"]
    environment = os.environ | {"ROTA_URL": cluster.url_of("n1"), "ROTA_TOKEN": cluster.worker_token("plain")}
    with subprocess.Popen(command, cwd=tmp_path, env=environment, stdin=subprocess.PIPE) as process:
        eventually(lambda: process.poll() is not None or "modular" in [job["name"] for job in cluster.all("jobs")])
        assert "7 pages" in cluster.rota("job", "run", "modular", "--follow")
