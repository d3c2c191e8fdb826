"""Guides stay short, and the examples of guides and recipes do what their pages show."""

import contextlib
import re
import runpy

import pytest

from harness.cluster import ROOT
from harness.guide_reader import guide_reader
from harness.manual import Page

GUIDES = [Page(path) for folder in ("start", "jobs", "operate") for path in sorted(ROOT.glob(f"docs/{folder}/*.md"))]
RECIPES = [Page(path) for path in sorted(ROOT.glob("docs/recipes/*.md"))]
# The system tests type the tutorial, with the tar file.
WITH_EXAMPLES = [page for page in GUIDES if "```console" in page.text and page.path.stem != "tutorial"] + RECIPES


def name_of(page: Page) -> str:
    return f"{page.path.parent.name}_{page.path.stem}".replace("-", "_")


def test_guides_are_short() -> None:
    lengths = {str(page): len(page.text.split()) for page in GUIDES}
    assert not {page: length for page, length in lengths.items() if length > 1200}
    assert sum(lengths.values()) <= 30_000
    assert len((ROOT / "CONTRIBUTING.md").read_text().split()) < 1200


def test_the_details_are_short() -> None:
    assert 0 < sum(len(path.read_text().split()) for path in ROOT.glob("docs/reference/details/*.md")) <= 30_000


def test_the_whole_manual_is_short() -> None:
    texts = [path.read_text() for path in ROOT.glob("docs/**/*.md")]
    written_by_hand = [text for text in texts if not re.search("<!-- Generated from|This page is generated", text)]
    assert 0 < sum(len(text.split()) for text in written_by_hand) <= 85_000


def test_no_page_has_more_than_three_cautions() -> None:
    cautions = {str(page): page.prose.partition("\n## Cautions\n")[2].partition("\n## ")[0] for page in GUIDES + RECIPES}
    assert not [page for page, text in cautions.items() if len(re.findall(r"^- ", text, re.M)) > 3]


def test_every_set_up_has_its_page() -> None:
    assert {path.stem for path in ROOT.glob("Tests/Python/harness/guide_setups/*.py")} <= set(map(name_of, WITH_EXAMPLES))


@pytest.mark.parametrize("page", WITH_EXAMPLES, ids=name_of)
def test_examples(page: Page) -> None:
    assert "```console\n$ " in page.text
    script = ROOT / f"Tests/Python/harness/guide_setups/{name_of(page)}.py"
    set_up = runpy.run_path(str(script))["set_up"] if script.exists() else contextlib.nullcontext
    with guide_reader() as reader, set_up(reader):
        reader.follow(page)


@pytest.mark.parametrize("name", ["django", "fastapi", "spring"])
def test_the_unit_tests_of_a_recipe_need_no_cluster(name: str) -> None:
    page = Page(ROOT / f"docs/recipes/{name}.md")
    with guide_reader() as reader:
        reader.nodes = 0
        runpy.run_path(str(ROOT / f"Tests/Python/harness/guide_setups/{name_of(page)}.py"))["provide"](reader)
        assert re.search(r"^\$ .*test", page.text, re.M)
        reader.follow(page, only=r"rota outbox schema|test")
