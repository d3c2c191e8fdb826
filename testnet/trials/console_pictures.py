"""Makes the pictures in docs/pictures, of a cluster that has worked for four minutes."""

import showcase
from browser import Tab, chromium
from cluster import Cluster, eventually
from providers import Providers

with Cluster(nodes=3) as cluster, chromium("chromium-headless-shell") as browser:
    failed = showcase.fill(cluster)
    showcase.fill_the_rest(cluster, Providers())
    eventually(lambda: cluster.ask("GET", "runs", job="shop/stock", limit=15)["next"], 300)
    with Tab(browser, cluster) as tab:
        for name, address, theme, sign in (
            ("overview", "?minutes=6", "light", ".load"),
            ("jobs", "jobs", "light", ".bars"),
            ("run", f"run/{failed}", "dark", ".ansi1"),
            ("editor", "edit/backup/pictures", "light", ".starts"),
            ("chain", "chain/dw/index", "light", ".excerpt"),
            ("policy", "policy/warehouse", "light", ".banner"),
            ("schedule", "schedule?range=tomorrow", "light", ".start"),
        ):
            tab.page.emulate_media(color_scheme=theme)
            tab.open(address)
            tab.page.wait_for_selector(sign)
            tab.picture(name, "docs/pictures", whole=False)
