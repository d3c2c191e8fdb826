"""The memory of an overview that stays open for ROTA_SOAK_SECONDS (an hour), with a job every second."""

import os

from browser import Tab, chromium
from cluster import Cluster, check

STEP = int(os.environ.get("ROTA_SOAK_SECONDS", 3600)) / 12

with Cluster() as cluster, chromium() as browser, Tab(browser, cluster) as tab:
    cluster.add({"tick": {"schedule": "* * * * * *", "shell": "true"}})
    session, sizes = tab.context.new_cdp_session(tab.page), []
    for step in range(1, 13):
        tab.page.wait_for_timeout(STEP * 1000)
        session.send("HeapProfiler.collectGarbage")
        sizes.append(session.send("Runtime.getHeapUsage")["usedSize"] / 1e6)
        print(f"{step * STEP / 60:3.0f} min: {sizes[-1]:.2f} MB, {session.send('Memory.getDOMCounters')['nodes']} nodes")
    check("the page is still live", tab.page.locator(".track .mark").count() > 50 and not tab.page.locator(".banner").count())
    # In the first third the timeline fills, and the browser compiles.
    check("its memory has not grown by a tenth", max(sizes[8:]) < 1.1 * max(sizes[:4]))
