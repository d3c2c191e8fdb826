"""The manual names only what exists, and all that exists; its links lead somewhere, and its manifests apply."""

import json
import re
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from typing import Any

from harness.cluster import PROGRAMS, ROOT, Cluster
from harness.manual import FENCE, Page, commands_in

FLAG = re.compile(r"(?<![\w-])--[a-z][a-z0-9-]*")
VARIABLE = re.compile(r"\bROTA_[A-Z_]*[A-Z]\b")
ETCD_FLAGS = {"--client-cert-auth", "--quota-backend-bytes", "--auto-compaction-mode", "--config-file", "--listen-client-http-urls"}
# What examples name without showing it.
GIVEN = """
- {kind: channel, name: ops, spec: {type: webhook, url: "http://127.0.0.1:9"}}
- {kind: calendar, name: workdays, spec: {weekdays: [mon]}}
- {kind: channel, name: mail, spec: {type: sendmail}}
"""
TOOLING = "testnet", "scripts", "Tests/Machines", "Tests/Python", "Benchmarks/clusters"
FOLDERS = "docs", "design", "contributing", "Benchmarks"
ALL = [Page(path) for folder in FOLDERS for path in sorted((ROOT / folder).rglob("*.md")) if ".build" not in path.parts]
ALL += [Page(ROOT / name) for name in ("README.md", "ARCHITECTURE.md", "CONTRIBUTING.md", "CHANGELOG.md", "SECURITY.md")]
# A design page also names what was not built.
PAGES = [page for page in ALL if "design" not in page.path.parts]
MANUAL = [page for page in PAGES if page.path.is_relative_to(ROOT / "docs") or page.path == ROOT / "README.md"]


def report(words: str, faults: list[str]) -> None:
    for fault in dict.fromkeys(faults):
        print(" ", fault)
    assert not faults, words


@cache
def tracked(*folders: str, without: str = ".md") -> str:
    """The text of all files in them, except pages and those with the suffix `without`."""
    paths = [path for folder in folders for path in [ROOT / folder, *(ROOT / folder).rglob("*")]]
    paths = [path for path in paths if path.is_file() and path.suffix not in (".md", without)]
    return "".join(path.read_text(errors="replace") for path in paths if path.stat().st_size < 1 << 20)


@dataclass(frozen=True)
class Help:
    """What a program says of one of its commands or groups."""

    flags: set[str]
    words: set[str]


@cache
def help_of(*path: str) -> Help:
    text = subprocess.run([PROGRAMS / path[0], *path[1:], "--help"], capture_output=True, text=True, check=True).stdout
    flags = re.findall(r"^ {2,6}(?:-\w, )?(--[a-z0-9-]+)", text, re.M)
    return Help(set(flags), set(commands_in(text)))


def commands_below(*path: str) -> Iterator[tuple[str, ...]]:
    yield path
    for word in sorted(help_of(*path).words):
        yield from commands_below(*path, word)


def faults_of(line: str) -> Iterator[str]:
    # An image is called like its program.
    line = line.replace("rota-node rota-node", "rota-node")
    # So are a namespace and a release; a command for a container stands behind two dashes.
    line = re.sub(r"\b(?:kubectl|helm) (?:(?! -- )[^|])*", "OTHER", line)
    for match in re.finditer(r"(?:^|[\s(/])(rota(?:-node|-master)?)((?: +[^\s|;&)#]+)*)", re.sub(r"'[^']*'|\"[^\"]*\"", "TEXT", line)):
        path = (match[1],)
        words = match[2].split()
        while words and words[0] in help_of(*path).words:
            path += (words.pop(0),)
        if words and help_of(*path).words and re.fullmatch(r"[a-z][a-z-]*", words[0]) and line.removeprefix("$ ").startswith(path[0]):
            yield f"there is no {' '.join(path)} {words[0]}"
        # Options of every command may stand before its words.
        known = set().union(*(help_of(*command).flags for command in [path[:1], *commands_below(*path)]))
        for flag in set(FLAG.findall(" ".join(words))) - known:
            yield f"{' '.join(path)} has no {flag}"


def test_commands() -> None:
    lines = [(page, line) for page in PAGES for line in page.typed]
    report("every command in the manual exists, with its flags", [f"{page}: {fault}" for page, line in lines for fault in faults_of(line)])
    every = [path for program in ("rota", "rota-node", "rota-master") for path in commands_below(program)]
    flags = {flag for path in every for flag in help_of(*path).flags}
    alone = [(page, FLAG.findall(line)[0]) for page, line in lines if FLAG.match(line) and page in MANUAL]
    scripts = tracked(*TOOLING, "Tests/simulate-cluster")
    unknown = [f"{page}: {flag}" for page, flag in alone if flag not in flags | ETCD_FLAGS and flag not in scripts]
    report("so does every flag by itself", unknown)
    text = "".join(page.text for page in MANUAL)
    missing = [name for name in [" ".join(path) for path in every] + sorted(flags) if not re.search(re.escape(name) + r"(?![\w-])", text)]
    report(f"all {len(every)} commands and {len(flags)} flags are on a page", missing)


def field_paths(schema: Any, definitions: Any, path: tuple[str, ...] = ()) -> Iterator[tuple[str, ...]]:
    if isinstance(schema, list):
        for item in schema:
            yield from field_paths(item, definitions, path)
    elif isinstance(schema, dict):
        for key, value in schema.items():
            if key == "$ref":
                yield from field_paths(definitions[value.rpartition("/")[2]], definitions, path)
            elif key == "properties":
                for name, inner in value.items():
                    yield (*path, name)
                    yield from field_paths(inner, definitions, (*path, name))
            elif key == "additionalProperties" and value is not False:
                yield (*path, "*")
            elif key not in ("$defs", "definitions", "examples", "default"):
                yield from field_paths(value, definitions, path)


def test_fields() -> None:
    schema = json.loads(subprocess.check_output([PROGRAMS / "rota", "schema"]))
    paths = {path[1:] for path in field_paths(schema, schema.get("$defs") or schema["definitions"]) if path[0] == "spec" and path[1:]}
    # A field with named fields of its own; in any other, people choose the names.
    closed = {path[0] for path in paths if len(path) > 1} - {path[0] for path in paths if path[1:2] == ("*",)}
    source = tracked("Sources", "clients", "packaging", *TOOLING, "examples")
    faults = []
    for page in MANUAL:
        for span in page.spans:
            name = re.split(r"[:=]", span)[0].removesuffix("_coded")
            path = tuple(name.split("."))
            is_wrong = (
                path[0] in closed and path[:2] not in paths and f'"{name}' not in source
                if re.fullmatch(r"[a-z_]+(\.[a-z_]+)+", name) else re.fullmatch(r"[a-z]+(_[a-z]+)+", name) and name not in source
            )
            if is_wrong:
                faults.append(f"{page}: {name}")
    report("every field in the manual exists", faults)
    named = {word for page in MANUAL for span in page.spans for word in re.findall(r"\w+", span)}
    report(f"all {len(paths)} fields are on a page", sorted(".".join(path) for path in paths if path[-1] not in named | {"*"}))


def test_variables() -> None:
    own = set((ROOT / "Tests/VocabularyTests/Golden/variables.txt").read_text().split())
    own |= set(re.findall(r'"(ROTA_[A-Z_]*[A-Z])"', tracked("clients", without=".swift")))
    others = tracked("clients", "Tests", *TOOLING, "packaging", "Benchmarks", "Fuzzing", "Makefile", without=".swift")
    known = own | set(VARIABLE.findall(others))
    named = [(page, name) for page in PAGES for name in VARIABLE.findall(page.text)]
    report("every variable in the manual exists", [f"{page}: {name}" for page, name in named if name not in known])
    report(f"all {len(own)} that the programs read or set are on a page", sorted(own - {name for _, name in named}))


def test_links() -> None:
    report("every link leads to a file, and to its heading", [f"{page}: {target}" for page in ALL for target in page.broken_links()])


def test_manifests() -> None:
    faults = []
    count = 0
    with Cluster() as cluster:
        # Nothing may start or be sent: examples name other people's hosts.
        cluster.testnet("kill", "n1")
        for number, page in enumerate(MANUAL):
            blocks = [text for language, text in FENCE.findall(page.text) if language == "yaml"]
            for text in [GIVEN] * bool(blocks) + blocks:
                count += text is not GIVEN
                file = cluster.folder / "block.yaml"
                file.write_text(text)
                tenant = re.search(r"kind: tenant\nname: (\w+)", text)
                for secret in re.findall(r'"secret:(\w+)"', text):
                    if f"rota secret set {secret}" in page.text:
                        cluster.rota("--tenant", f"page{number}", "secret", "set", secret, text="an example value")
                try:
                    cluster.rota("--tenant", tenant[1] if tenant else f"page{number}", "apply", "--yes", "-f", file)
                except AssertionError as refusal:
                    faults.append(f"{page}: {refusal}")
    report(f"all {count} manifests of the manual apply", faults)
