"""Has git find the page's repository in a local one, which has what is not committed yet, too."""

import contextlib
from collections.abc import Iterator

from harness.guide_reader import GuideReader
from harness.library_builds import go_environment


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    go = go_environment()
    reader.environment |= {"PATH": f"{go['PATH'].split(':')[0]}:{reader.environment['PATH']}", "GOCACHE": go["GOCACHE"]}
    reader.environment |= {"GOPROXY": "off", "GOFLAGS": "-modcacherw", "GIT_ALLOW_PROTOCOL": "file:https", "GOPATH": f"{reader.home}/.go"}
    reader.expect("git config --global user.name trial && git config --global user.email trial@example.com")
    reader.expect("git config --global url.file://$HOME/.source.insteadOf https://git.example.com/rota")
    reader.expect("mkdir -p .source/clients && cp -R clients/go .source/clients")
    reader.expect("(cd .source && git init -qb main && git add . && git commit -qm All)")
    yield
