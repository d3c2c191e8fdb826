"""How soon an alert leaves, and a thousand failures in a minute while couriers are killed. Words name the stores."""

import collections
import re
import sys
import time
from statistics import median

from harness.cluster import Cluster, check, eventually, is_listening
from harness.providers import Providers, courier


def policy(channel, jobs):
    return {"kind": "policy", "name": channel, "spec": {"when": ["failed", "lost"], "channel": channel, "jobs": jobs}}


def delays(cluster, world, store):
    """From a task's last command to the request's arrival."""
    end, found = cluster.folder / "end", []
    cluster.add({f"one{n}": {"shell": f"date +%s.%N >{end}; exit 1"} for n in range(21)})
    for n in range(21):
        cluster.ask("POST", f"jobs/one{n}/runs")
        found.append(world.wait("pagerduty", n + 1)[n].at - float(end.read_text()))
    check(f"{store}: an alert leaves after {median(found):.2f} s (goal 1), at worst {max(found):.2f} s", median(found) <= 1)


def storm(cluster, world, store):
    """The first courier dies inside a request, the next two at any moment."""
    due, calls, victim = int(time.time()) + 10, world.calls["dingtalk"], courier(cluster)
    world.before["dingtalk"] = lambda: len(calls) == 1 and cluster.testnet("kill", victim)
    cluster.add({f"storm-{n}": {"shell": "exit 1", "schedule": f"@at {due + n % 60}"} for n in range(1000)})
    eventually(lambda: not is_listening(int((cluster.folder / victim / "port").read_text())), 60)
    for _ in range(2):
        sent = cluster.ask("POST", "messages", {"channel": "pagerduty", "text": "Who is the courier?"}, wait="1m")
        cluster.testnet("kill", sent["attempts"][-1]["node"])

    def names(calls):
        return collections.Counter(name for call in calls for name in set(re.findall(r"storm-\d+", call.text)))

    eventually(lambda: len(names(calls)) == 1000, 180)
    eventually(lambda: all(message["state"] == "sent" for message in cluster.all("messages")), 120)
    unmarked = [call for call in calls if "possibly sent before" not in call.text]
    marked = {message["job"] for message in cluster.all("messages", channel="dingtalk") if message.get("possibly_sent_before")}
    twice = {name for name, count in names(calls).items() if count > 1}
    words = f"{store}: 1000 jobs named in {len(calls)} messages, {len(calls) - len(unmarked)} of them marked as possibly sent before"
    check(words, len(calls) <= 20 and max(names(unmarked).values()) == 1 and twice and twice <= marked)


for store in sys.argv[1:] or ["sqlite", "postgres", "etcd"]:
    with Cluster(store, nodes=5) as cluster:
        world = Providers()
        items = [world.channel("pagerduty"), world.channel("dingtalk"), policy("pagerduty", "one*"), policy("dingtalk", "storm-*")]
        cluster.ask("POST", "apply", {"items": items})
        delays(cluster, world, store)
        storm(cluster, world, store)
