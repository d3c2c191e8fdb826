"""The memory of an overview that stays open for ROTA_SOAK_SECONDS (an hour), with a job every second."""

import json
import os

from playwright.sync_api import CDPSession

from harness.browser import Tab, chromium
from harness.cluster import Cluster, check

STEP = int(os.environ.get("ROTA_SOAK_SECONDS", 3600)) / 12


def held(session: CDPSession) -> tuple[int, int]:
    """The bytes of the objects that scripts can reach, and the elements and texts, by a snapshot of the heap.

    The heap's own count jumps by a third between two readings, even after a collection. Compiled code is left out, and so is native
    memory, in which the debugger keeps a record of every request.
    """
    chunks: list[str] = []

    def keep(event: dict[str, str]) -> None:
        chunks.append(event["chunk"])

    session.on("HeapProfiler.addHeapSnapshotChunk", keep)
    session.send("HeapProfiler.takeHeapSnapshot")
    session.remove_listener("HeapProfiler.addHeapSnapshotChunk", keep)
    heap = json.loads("".join(chunks))
    fields = heap["snapshot"]["meta"]["node_fields"]
    names = heap["snapshot"]["meta"]["node_types"][0]
    kinds, sizes = (heap["nodes"][fields.index(name) :: len(fields)] for name in ("type", "self_size"))
    size = sum(size for kind, size in zip(kinds, sizes) if names[kind] not in ("code", "native"))
    return size, session.send("Memory.getDOMCounters")["nodes"]


with Cluster() as cluster, chromium("chromium-headless-shell") as browser, Tab(browser, cluster) as tab:
    cluster.add({"tick": {"schedule": "* * * * * *", "shell": "true"}})
    session, samples = tab.context.new_cdp_session(tab.page), []
    for step in range(1, 13):
        tab.page.wait_for_timeout(STEP * 1000)
        samples.append(held(session))
        print(f"{step * STEP / 60:3.0f} min: {samples[-1][0] / 1e6:.2f} MB, {samples[-1][1]} nodes")
    check("the page is still live", tab.page.locator(".track .mark").count() > 50 and not tab.page.locator(".banner").count())
    # In the first third the timeline fills.
    for what, values in zip(("objects", "elements"), zip(*samples)):
        check(f"its {what} have not grown by a tenth", max(values[8:]) < 1.1 * max(values[:4]))
