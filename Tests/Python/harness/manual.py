"""A page of the manual, as tests read it."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from harness.cluster import ROOT

FENCE = re.compile(r"^ *```([^\n]*)\n(.*?)^ *```", re.M | re.S)


@dataclass(frozen=True)
class Page:
    path: Path

    def __str__(self) -> str:
        return str(self.path.relative_to(ROOT))

    @property
    def text(self) -> str:
        return self.path.read_text()

    @property
    def prose(self) -> str:
        return FENCE.sub("", self.text)

    @property
    def blocks(self) -> list[str]:
        return [text for _, text in FENCE.findall(self.text)]

    @property
    def spans(self) -> list[str]:
        return [" ".join(span.split()) for span in re.findall(r"`([^`]+)`", self.prose)]

    @property
    def typed(self) -> list[str]:
        """Whatever may be a command: spans of code, and the lines of blocks for a shell."""
        blocks = [text for language, text in FENCE.findall(self.text) if language in ("", "sh", "console")]
        indented = re.findall(r"^    (\S.*)", self.prose, re.M)
        return self.spans + indented + "".join(blocks).replace("\\\n", " ").splitlines()

    @property
    def anchors(self) -> set[str]:
        plain = [re.sub(r"[^\w -]", "", title.lower()).replace(" ", "-") for title in re.findall(r"^#+ (.*)", self.prose, re.M)]
        return {f"{name}-{plain[:place].count(name)}".removesuffix("-0") for place, name in enumerate(plain)}

    def broken_links(self) -> Iterator[str]:
        for target, anchor in re.findall(r"\]\((?!\w+:)([^)#\s]*)(?:#([^)\s]*))?\)", re.sub(r"`[^`\n]*`", "", self.prose)):
            path = (self.path.parent / target).resolve() if target else self.path
            if not path.exists() or anchor and anchor not in Page(path).anchors:
                yield f"{target}#{anchor}"


def shows(shown: list[str], printed: str) -> bool:
    """Whether the lines stand in the output in this order; `…` is anything, and so are a port and the width of a gap."""
    patterns = [re.sub(r"(\\ )+", r" +", re.escape(line.strip())).replace("…", ".*").replace("8480", r"\d+") for line in shown]
    return bool(re.search(r"(?s:.*?)".join(patterns), printed))


def commands_in(help_text: str) -> list[str]:
    """The commands and groups that the help of a program, or of one of its groups, lists."""
    listed = "".join(re.findall(r"^(?:Commands|Other commands):\n((?:  .*\n)+)", help_text, re.M))
    return re.findall(r"^  ([a-z][a-z-]*) ", listed, re.M)
