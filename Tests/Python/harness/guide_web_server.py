"""What the recipes for Python web servers share."""

import re
import sys

from harness.cluster import eventually, free_port
from harness.guide_reader import GuideReader


class WebServer:
    """Provides the page's server from the tests' own packages, on a free port and with its output in a file."""

    def __init__(self, reader: GuideReader, program: str, application: str) -> None:
        self.port = free_port()
        self.command = f"{sys.executable} -m {program}"
        self.log = reader.home / "server.log"
        reader.environment |= {"PYTHONPATH": "clients/python", "PYTHONDONTWRITEBYTECODE": "1"}
        reader.replacements[f"{program} {application}"] = f"exec {self.command} >server.log 2>&1 {application}"
        reader.replacements |= {f"{before}8000": f"{before}{self.port}" for before in ("--port ", "127.0.0.1:")}
        reader.stack.callback(lambda: self.log.exists() and print(self.log.read_text()))

    def wait_for(self, pattern: str) -> re.Match[str]:
        return eventually(lambda: re.search(pattern, self.log.read_text()), what=f"the server logs {pattern}")
