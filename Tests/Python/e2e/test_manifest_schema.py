"""Holds every manifest of examples/ and of the manual against `rota schema`, with the real check-jsonschema. Needs no cluster."""

import json
import re
import subprocess
import sys
import textwrap
from collections import defaultdict
from pathlib import Path

from harness.cluster import PROGRAMS, ROOT

# These have the files of other programs.
FOREIGN = {"ansible", "cloud-init", "grafana", "imports", "prometheus"}
FENCED = re.compile(r"^```yaml\n(.*?)^```", re.MULTILINE | re.DOTALL)
INDENTED = re.compile(r"^    kind: .*\n(?:    .*\n)*", re.MULTILINE)
# A spec, and where and what its only fault is.
MISTAKES = [
    ("{shell: date, shedule: '@daily'}", "$.spec", "'shedule' was unexpected"),
    ("{shell: date, overlap: nonsense}", "$.spec.overlap", "'nonsense' does not match"),
    ("{shell: date, timeout: 90}", "$.spec.timeout", "90 is not of type 'string'"),
    ("{shell: date, ping: {}}", "$.spec.ping", "shell is also set"),
    ("{http: {method: GET}}", "$.spec.http", "'url' is a required property"),
]


def examples() -> dict[str, str]:
    """Each document by where it stands, since check-jsonschema reads one from a file."""
    files = [path for path in sorted(ROOT.glob("examples/**/*.yaml")) if not FOREIGN & set(path.relative_to(ROOT).parts)]
    return {
        f"{path.relative_to(ROOT)}, document {number}": text
        for path in files
        for number, text in enumerate(re.split(r"^---\n", path.read_text(), flags=re.MULTILINE), 1)
    }


def blocks() -> dict[str, str]:
    """The manual's YAML by where it stands."""
    found: dict[str, str] = {}
    for page in [ROOT / "README.md", *sorted(ROOT.glob("docs/**/*.md"))]:
        text = page.read_text()
        for number, block in enumerate(FENCED.findall(text) + INDENTED.findall(text), 1):
            found[f"{page.relative_to(ROOT)}, block {number}"] = textwrap.dedent(block)
    return found


def job(spec: str) -> str:
    return "name: a\nspec:\n" + textwrap.indent(spec, "  ")


def checker(*words: str | Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run([sys.executable, "-m", "check_jsonschema", *words], capture_output=True, text=True)


def faults(schema: Path, documents: dict[str, str]) -> dict[str, list[str]]:
    """What check-jsonschema says of those that it refuses."""
    names = {str(schema.parent / f"{number}.yaml"): name for number, name in enumerate(documents)}
    for path, name in names.items():
        Path(path).write_text(documents[name])
    answer = checker("--output-format", "json", "--schemafile", schema, *names)
    assert answer.stdout, answer.stderr
    report = json.loads(answer.stdout)
    found: dict[str, list[str]] = defaultdict(list)
    for error in report.get("errors", []) + report.get("parse_errors", []):
        found[names[error["filename"]]].append(f"{error.get('path')}: {error['message']}")
    assert bool(found) == bool(answer.returncode), answer.stdout
    return dict(found)


def test_the_schema_takes_the_examples_and_refuses_mistakes(tmp_path: Path) -> None:
    schema = tmp_path / "schema.json"
    schema.write_bytes(subprocess.check_output([PROGRAMS / "rota", "schema"], env={}))
    copy = ROOT / "docs/reference/manifest.schema.json"
    assert schema.read_bytes() == copy.read_bytes(), "rota schema prints, without a cluster, what docs/reference has"
    assert checker("--check-metaschema", schema).returncode == 0, "it is a valid schema"

    files = examples()
    manual = blocks()
    refused = faults(schema, files | manual)
    for name, lines in refused.items():
        print(name, *lines, sep="\n  ")
    assert files and not refused.keys() & files.keys(), f"it takes the {len(files)} documents of examples/"
    assert manual and not refused, f"it takes the manual's {len(manual)} blocks"

    misspelt = "{shell: {comand: x}}"
    refused = faults(schema, {spec: job(spec) for spec in [misspelt] + [spec for spec, _, _ in MISTAKES]})
    for spec, place, words in MISTAKES:
        lines = refused.get(spec, [])
        assert len(lines) == 1 and lines[0].startswith(f"{place}: ") and words in lines[0], f"it refuses {spec} in one line: {lines}"
    # That the task has no command is a second fault.
    assert any("'comand' was unexpected" in line for line in refused.get(misspelt, [])), f"it refuses {misspelt}"
