"""Today's programs describe and answer all that the last release's programs do: fields, defaults, flags, exit codes and metrics.

The release's own tests use only some of these. Here both sets of programs are asked the same, and only additions may differ.
"""

import functools
import json
import math
import os
import re
import shlex
import subprocess
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
from released_rules import Differences

from harness.cluster import PROGRAMS, ROOT, Cluster
from harness.last_release import NAMES, RELEASED_PROGRAMS, SOURCE
from harness.manual import commands_in

pytestmark = pytest.mark.xdist_group("interfaces")
# Something that a program can rely on, and its value.
Fact = tuple[str, Any]
BOUNDS = {"minimum": -math.inf, "maximum": math.inf, "maxLength": math.inf, "maxItems": math.inf}
# Each line builds on those before it.
SCRIPT = """
job add ok --shell 'echo done'
job add ok --shell 'echo done'
job add failing --shell 'exit 3'
job add next --after ok --shell true
job add yearly --schedule @yearly --shell true
job add slow --shell 'sleep 600'
job add wrong --schedule never --shell true
job set ok timeout=1h
job set yearly timers.keep=1d
job run ok --graph --wait
job run failing --wait
job run slow --wait --timeout 1s
job show ok
job history ok
job next yearly
job explain yearly
job graph ok
job pause yearly
job resume yearly
job rename next later
job rollback ok 1
job rm ok
job rm ok --yes
job rm failing
why yearly
run list --job ok
run show ok
timer set yearly key --in 1h --payload 7
timer show yearly key
timer list yearly
timer cancel yearly key
timer retry yearly key
pool add db limit=1
pool show db
token list
node list
node show n1
whoami
export
audit list
job list --url http://127.0.0.1:1
"""


@dataclass(frozen=True)
class Bound:
    """A limit on input, which may only become wider."""

    value: float
    is_upper: bool


@dataclass(frozen=True)
class Required:
    """The fields that input must have, which may only become fewer."""

    names: frozenset[str]


@dataclass(frozen=True)
class Build:
    source: Path
    cluster: Cluster

    def run(self, program: str, *words: str, token: str | None = None) -> subprocess.CompletedProcess[str]:
        home = self.cluster.folder
        variables = {"PATH": os.environ["PATH"], "HOME": str(home), "ROTA_URL": self.cluster.url, "ROTA_TOKEN": token or self.cluster.token}
        return subprocess.run([self.cluster.programs / program, *words], cwd=home, env=variables, input="", capture_output=True, text=True)

    @functools.cache
    def commands(self, *path: str) -> list[tuple[tuple[str, ...], str]]:
        """Each command and group below `path`, with its help."""
        text = self.run(*path, "--help").stdout
        return [(path, text), *(found for word in commands_in(text) for found in self.commands(*path, word))]

    def get(self, member: str, path: str) -> str:
        response = self.cluster.session.get(self.cluster.url_of(member) + path)
        response.raise_for_status()
        return response.text


@pytest.fixture(scope="module")
def builds() -> Iterator[tuple[Build, Build]]:
    with Cluster(programs=RELEASED_PROGRAMS) as old, Cluster(programs=PROGRAMS) as new:
        yield Build(SOURCE, old), Build(ROOT, new)


def schema_facts(schema: Any, document: Any, place: str, is_input: bool, within: frozenset[str] = frozenset()) -> Iterator[Fact]:
    """What a JSON Schema promises. Input that was valid must stay so, and output must stay present."""
    if not isinstance(schema, dict):
        return
    if (reference := schema.get("$ref")) and reference not in within:
        target = document
        for step in reference.split("/")[1:]:
            target = target[step]
        yield from schema_facts(target, document, place, is_input, within | {reference})
    types = schema.get("type", [])
    types = [types] if isinstance(types, str) else types
    yield from ((f"{place} can be {name}", True) for name in types)
    yield from ((f"{place} can be {value!r}", True) for value in schema.get("enum", []))
    if "default" in schema:
        yield f"{place}: default", schema["default"]
    if is_input and types:
        # A bound that is missing counts too, so that a new one is noticed.
        for keyword, unbounded in BOUNDS.items():
            yield f"{place} as {types[0]}: {keyword}", Bound(schema.get(keyword, unbounded), is_upper=unbounded > 0)
        if "properties" in schema:
            yield f"{place}: required fields", Required(frozenset(schema.get("required", [])))
    inner = [(f"{place}.{name}", value) for name, value in schema.get("properties", {}).items()]
    for name in schema.get("properties", {}):
        yield f"{place}.{name}", True
        if not is_input and name in schema.get("required", []):
            yield f"{place}.{name} is always there", True
    inner += [(f"{place}[]", schema.get("items")), (f"{place}.*", schema.get("additionalProperties")), (place, schema.get("else"))]
    inner += [(place, choice) for keyword in ("allOf", "anyOf", "oneOf") for choice in schema.get(keyword, [])]
    kind = schema.get("if", {}).get("properties", {}).get("kind", {}).get("const")
    for name, value in [*inner, (f"{place}({kind})" if kind else place, schema.get("then"))]:
        yield from schema_facts(value, document, name, is_input, within)


def manifests(build: Build) -> Iterator[Fact]:
    schema = json.loads(build.run("rota", "schema").stdout)
    yield from schema_facts(schema["definitions"]["manifest"], schema, "manifest", is_input=True)


def routes(build: Build) -> Iterator[Fact]:
    for member in "m1", "n1":
        document = json.loads(build.get(member, "/v1/openapi.json"))
        for path, methods in document["paths"].items():
            for method, operation in methods.items():
                route = f"{member} {method.upper()} {path}"
                parameters = operation.get("parameters", [])
                query = {"type": "object", "properties": {each["name"]: each["schema"] for each in parameters}}
                query["required"] = [each["name"] for each in parameters if each.get("required")]
                yield from schema_facts(query, document, f"{route} parameters", is_input=True)
                for name, body in {"request": operation.get("requestBody", {}), **operation["responses"]}.items():
                    yield f"{route} {name}", True
                    for media_type, content in body.get("content", {}).items():
                        yield from schema_facts(content.get("schema"), document, f"{route} {name} {media_type}", name == "request")


def limits(build: Build) -> Iterator[Fact]:
    yield from ((name, Bound(value, is_upper=True)) for name, value in json.loads(build.get("m1", "/v1"))["limits"].items())


def flags(build: Build) -> Iterator[Fact]:
    for path, text in (command for program in NAMES for command in build.commands(program)):
        yield " ".join(path), True
        for short, flag, rest in re.findall(r"^ {2,6}(?:(-\w), )?(--[a-z0-9-]+)(.*(?:\n {8,}.*)*)", text, re.M):
            yield from ((" ".join([*path, name]), True) for name in filter(None, (short, flag)))
            # Help has a default, or the choices, in parentheses.
            for values in re.findall(r"\(([\w.:/-]+(?:, [\w-]+)*)\)", " ".join(rest.split())):
                yield from ((f"{' '.join(path)} {flag} ({value})", True) for value in values.split(", "))


def metrics(build: Build) -> Iterator[Fact]:
    for member in "m1", "n1":
        yield from ((f"{member} {name}", kind) for name, kind in re.findall(r"^# TYPE (\S+) (\S+)", build.get(member, "/metrics"), re.M))


def reason_codes(build: Build) -> Iterator[Fact]:
    """The file is generated, and `make test` fails if it is out of date. In 0.4.0 it is a page."""
    file = build.source / "docs/reference/reasons.json"
    if file.exists():
        codes = {code: entry["values"] for code, entry in json.loads(file.read_text()).items()}
    else:
        rows = re.findall(r"^\| `([a-z0-9-]+)` \| (.*?) ?\|", file.with_suffix(".md").read_text(), re.M)
        codes = {code: dict(re.findall(r"`(\w+)`: ([^,]+)", values)) for code, values in rows}
    for code, values in codes.items():
        yield code, True
        yield from ((f"{code} {name}", kind) for name, kind in values.items())


def fields_of(value: Any, place: str) -> Iterator[Fact]:
    if isinstance(value, dict):
        for name, inner in value.items():
            yield f"{place}.{name}", True
            yield from fields_of(inner, f"{place}.{name}")
    for item in value if isinstance(value, list) else ():
        yield from fields_of(item, f"{place}[]")


def script(build: Build) -> Iterator[Fact]:
    for number, line in enumerate(SCRIPT.strip().splitlines(), 1):
        done = build.run("rota", *shlex.split(line), "-o", "json")
        yield f"line {number}, rota {line}: exit code", done.returncode
        if done.returncode == 0:
            yield from fields_of(json.loads(done.stdout or "null"), f"line {number}, rota {line}: output")
    yield "rota job list with a wrong token: exit code", build.run("rota", "job", "list", token="wrong").returncode


def exit_codes(build: Build, released: Build) -> Iterator[Fact]:
    """Of each of the release's commands, without an argument and with an unknown name."""
    for path, _ in released.commands("rota"):
        # That one runs until it is interrupted.
        for words in (path, (*path, "unknown")) if path != ("rota", "dev") else ():
            yield f"{' '.join(words)}: exit code", build.run(*words).returncode


def still_holds(old: Any, new: Any) -> bool:
    if isinstance(old, Bound):
        return bool(new.value >= old.value if old.is_upper else new.value <= old.value)
    return bool(new.names <= old.names if isinstance(old, Required) else new == old)


def compare(old: dict[str, Any], new: dict[str, Any]) -> None:
    assert len(old) > 20, f"too little was read of the release: {old}"
    broken = [name for name, value in old.items() if name not in new or not still_holds(value, new[name])]
    if broken:
        raise Differences([f"{name} was {old[name]!r}, and is {new[name]!r}" if name in new else f"gone: {name}" for name in broken])


@pytest.mark.parametrize("facts", [manifests, routes, limits, flags, metrics, reason_codes, script])
def test_nothing_is_gone_or_changed(builds: tuple[Build, Build], facts: Callable[[Build], Iterator[Fact]]) -> None:
    compare(*(dict(facts(build)) for build in builds))


def test_every_command_exits_as_it_did(builds: tuple[Build, Build]) -> None:
    compare(*(dict(exit_codes(build, builds[0])) for build in builds))
