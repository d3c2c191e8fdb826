"""Provides a repository that gains a commit after it is cloned, and checks that the webhook deploys that commit."""

import contextlib
from collections.abc import Iterator

from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    commit = "git -C origin add . && git -C origin -c user.name=Ada -c user.email=ada@example.com commit -m Publish"
    reader.expect(f"git init -b main origin && echo old >origin/index.html && {commit}")
    reader.replacements |= {
        "https://github.com/example/site.git": "origin",
        "/srv/site": str(reader.home / "site"),
        "$ body=": f"$ echo new >origin/index.html && {commit}\n$ body=",
        # The manual start would hide a webhook that deployed nothing.
        "$ rota job run": "$ cp site/index.html deployed.html\n$ rota job run",
    }
    yield
    assert (reader.home / "deployed.html").read_text() == "new\n"
