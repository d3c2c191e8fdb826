"""What a test expects to see of a trouble: in `rota status`, in the metric `rota_troubles`, and at the first channel."""

import contextlib
import json
import time
from collections.abc import Iterator
from dataclasses import dataclass

from harness.cluster import Cluster, eventually
from harness.watched import Tenant, Webhook, scrape

PATIENCE_SECONDS = 180
# Without the store, `rota status` fails.
ANY_EXIT = range(10)


@dataclass(frozen=True)
class Trouble:
    kind: str
    subject: str


@dataclass(frozen=True)
class Row:
    """What is to be seen of a case: `listed` in status and metric, `told` at the webhook. A text says why there is nothing."""

    case: str
    tenant: Tenant
    listed: Trouble | str
    told: Trouble | str
    count: int = 1


def row(case: str, tenant: Tenant, kind: str, subject: str) -> Row:
    """The usual one, which is listed and told as the same."""
    return Row(case, tenant, Trouble(kind, subject), Trouble(kind, subject))


class Look:
    """What a cluster shows at one moment, of all its tenants."""

    def __init__(self, cluster: Cluster) -> None:
        self.text = cluster.rota("--tenant", "*", "status", codes=ANY_EXIT)
        self.items = json.loads(cluster.rota("--tenant", "*", "status", "--json", codes=ANY_EXIT) or "{}").get("attention", [])
        self.samples = scrape(cluster, "m1")

    def names(self, tenant: str, trouble: Trouble) -> bool:
        """Whether it stands in the list once, for programs and for people."""
        items = [
            item for item in self.items
            if item.get("tenant", "default") == tenant and trouble.kind in item["troubles"]
            and (trouble.subject == item["job"] if item["job"] else trouble.subject in item["what"])
        ]
        return len(items) == 1 and "all is well" not in self.text and trouble.subject in self.text.partition("NEEDS ATTENTION")[2]

    def count(self, tenant: str, kind: str) -> float | None:
        return self.samples.get(f'rota_troubles{{tenant="{tenant}",kind="{kind}"}}')

    def lacks(self, row: Row) -> list[str]:
        """The columns in which the row does not hold yet."""
        columns = {}
        if isinstance(row.listed, Trouble):
            columns["status"] = self.names(row.tenant.name, row.listed)
            columns["metric"] = self.count(row.tenant.name, row.listed.kind) == row.count
        if isinstance(row.told, Trouble):
            columns["webhook"] = row.tenant.told().count((row.told.kind, row.told.subject)) == 1
        return [name for name, holds in columns.items() if not holds]


def hold(*rows: Row) -> None:
    """Waits until all rows of a cluster hold at the same look."""
    deadline = time.monotonic() + PATIENCE_SECONDS
    while True:
        look = Look(rows[0].tenant.cluster)
        wrong = [f"{row.case}: wrong in {', '.join(look.lacks(row))}; told {row.tenant.told()}" for row in rows if look.lacks(row)]
        if not wrong:
            return
        assert time.monotonic() < deadline, "\n".join([*wrong, look.text])
        time.sleep(1)


@contextlib.contextmanager
def first_tenant(cluster: Cluster) -> Iterator[Tenant]:
    """Starts the cluster, in which all has to be well."""
    with cluster:
        tenant = Tenant(cluster, Webhook())
        eventually(lambda: "all is well" in tenant.rota("status"), what="all is well at first")
        assert {value for name, value in scrape(cluster, "m1").items() if name.startswith("rota_troubles")} == {0}
        yield tenant
