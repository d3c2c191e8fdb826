"""Provides `requests` without a registry and a service with rates, and checks the file that the script saved."""

import contextlib
import json
import zipfile
from collections.abc import Iterator
from datetime import date, timedelta

from harness.guide_reader import GuideReader

RATES = {"USD": 1.08, "GBP": 0.85}
# This wheel exposes the copy of requests that comes with pip.
WHEEL = {
    "requests.py": "from pip._vendor.requests import get\n",
    "requests-2.32.dist-info/METADATA": "Metadata-Version: 2.1\nName: requests\nVersion: 2.32\n",
    "requests-2.32.dist-info/WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
    "requests-2.32.dist-info/RECORD": "",
}


@contextlib.contextmanager
def set_up(reader: GuideReader) -> Iterator[None]:
    with zipfile.ZipFile(reader.home / "requests-2.32-py3-none-any.whl", "w") as wheel:
        for name, text in WHEEL.items():
            wheel.writestr(name, text)
    reader.environment |= {"PIP_NO_INDEX": "1", "PIP_FIND_LINKS": str(reader.home)}
    reader.replacements["/srv/rates"] = str(reader.home / "rates")
    # The job's zone may have another date than this host.
    reader.server.answers |= {f"/daily?day={date.today() + timedelta(days)}": json.dumps(RATES) for days in (-1, 0, 1)}
    yield
    [saved] = (reader.home / "rates/data").iterdir()
    assert json.loads(saved.read_text()) == RATES
