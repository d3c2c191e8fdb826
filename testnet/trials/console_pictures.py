"""Makes the pictures in docs/pictures, of a cluster that has worked for four minutes."""

import showcase
from browser import Tab, chromium
from cluster import Cluster, eventually

with Cluster(nodes=3) as cluster, chromium() as browser:
    failed = showcase.fill(cluster)
    eventually(lambda: cluster.ask("GET", "runs", job="shop/stock", limit=15)["next"], 300)
    with Tab(browser, cluster) as tab:
        for name, address, theme, sign in (
            ("overview", "?minutes=6", "light", ".load"),
            ("jobs", "jobs", "light", ".bars"),
            ("run", f"run/{failed}", "dark", ".ansi1"),
            ("editor", "edit/backup/pictures", "light", ".starts"),
        ):
            tab.page.emulate_media(color_scheme=theme)
            tab.open(address)
            tab.page.wait_for_selector(sign)
            tab.picture(name, "docs/pictures", whole=False)
