"""Packs the library into the reader's folder, and provides Node's types as a project has them."""

import contextlib
from collections.abc import Iterator

from harness.cluster import ROOT
from harness.guide_reader import GuideReader


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    reader.environment["npm_config_offline"] = "true"
    reader.expect(f"{ROOT}/clients/typescript/build pack && echo '{{}}' > package.json")
    reader.replacements["--skipLibCheck"] = f"--skipLibCheck --typeRoots {ROOT}/.build/tools/node_modules/@types --types node"
    yield
    reader.expect("""node --input-type=module -e 'import { Job } from "rota-worker"; console.log(new Job("a").name)'""", "a")
