"""Makes the pictures in docs/pictures, of a cluster with a month of history; this takes ten minutes."""

from harness import past_month, showcase
from harness.browser import Tab, chromium
from harness.cluster import eventually
from harness.providers import Providers

with past_month.cluster_with_a_past() as cluster, chromium("chromium-headless-shell") as browser:
    failed = showcase.fill(cluster)
    showcase.fill_the_rest(cluster, Providers(), count=21)
    eventually(lambda: cluster.ask("GET", "runs", job="shop/stock", limit=15)["next"], 300)
    with Tab(browser, cluster) as tab:
        for name, address, theme, sign in (
            ("overview", "?minutes=6", "light", ".load"),
            ("jobs", "jobs", "light", ".bars"),
            ("job", f"job/{past_month.JOB}", "light", ".excerpt"),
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
