"""How fast the console is, beside its goals."""

import time
from statistics import median

from harness.browser import Tab, chromium
from harness.cluster import Cluster
from harness.showcase import finish
from jobs_page import fill

# The time of the frame in which `holds` has become true.
WHEN = "const frame = () => new Promise(requestAnimationFrame); const when = async holds => { while (!holds()) await frame(); };"


def report(name, ours, goal, unit):
    print(f"{'✓' if ours <= goal else '✕'} {name}: {ours:.0f} {unit} (goal {goal})")


def measure(tab, script):
    return tab.page.evaluate(f"async () => {{ {WHEN} const $ = selector => document.querySelector(selector); {script} }}")


def first_paint(tab):
    session, samples = tab.context.new_cdp_session(tab.page), []
    for _ in range(9):
        session.send("Network.clearBrowserCache")
        tab.page.reload(wait_until="commit")
        samples.append(measure(tab, """
            await when(() => $('.verdict') && performance.getEntriesByName('first-contentful-paint')[0]);
            const sent = performance.getEntries().filter(entry => entry.transferSize);
            return [performance.getEntriesByName('first-contentful-paint')[0].startTime, performance.now(),
                sent.reduce((sum, entry) => sum + entry.transferSize, 0) / 1000, sent.length];"""))
    paint, verdict, kilobytes, requests = map(median, zip(*samples))
    report(f"first paint, with an empty cache (the cluster's state after {verdict:.0f} ms)", paint, 500, "ms")
    report(f"sent for it in {requests} requests", kilobytes, 150, "kB")


def events(tab, cluster):
    cluster.add({"tick": {"schedule": "@every 1s13ms", "shell": "true"}})
    tab.page.wait_for_selector(".track .mark")
    delays = measure(tab, """
        const delays = [];
        while (delays.length < 15) {
            const last = $('.track .mark').hash;
            await when(() => $('.track .mark').hash !== last);
            const [seen, answer] = [Date.now(), await fetch('/v1/runs/' + $('.track .mark').hash.slice(6))];
            delays.push(seen - Date.parse((await answer.json()).claimed));
        }
        return delays;""")
    report("from a claim in the store to its mark on the page, median", median(delays), 100, "ms")
    cluster.ask("DELETE", "jobs/tick")


def long_log(tab, cluster):
    cluster.add({"long": {"shell": "seq -f 'line %.0f of a log that goes on and on' 1000000", "keep": {"log": "64MiB"}}})
    first, frames = measure(tab, f"""
        const [start, frames] = [performance.now(), []];
        location.hash = '#/run/{finish(cluster, "long")}';
        await when(() => $('.lines span'));
        const first = performance.now() - start;
        for (let last = await frame(); frames.length < 600; last += frames.at(-1)) {{
            $('.log').scrollTop += 88;
            frames.push(await frame() - last);
        }}
        return [first, frames];""")
    report("first lines of a million", first, 300, "ms")
    report(f"a frame while it scrolls, median (99 %: {sorted(frames)[593]:.0f} ms)", median(frames), 20, "ms")
    tab.press("End")
    tab.sees("line 1000000 of", ".log")


def many_jobs(tab, cluster):
    tab.page.goto("about:blank")
    fill(cluster)
    cluster.restart("m1")
    tab.expect_refusal(503)
    start = time.monotonic()
    tab.open("jobs?filter=state:succeeded")
    tab.page.wait_for_selector("tbody")
    print(f"  a master's first filter over 100,000 jobs: {time.monotonic() - start:.1f} s")
    times = measure(tab, """
        const times = [];
        for (const filter of Array(3).fill(['job4711', 'label:group7', 'state:failed', 'team12/', 'next>1h']).flat()) {
            const [start, before] = [performance.now(), $('main [role=status]').textContent];
            Object.assign($('[type=search]'), { value: filter }).dispatchEvent(new Event('input'));
            await when(() => $('main [role=status]').textContent !== before);
            times.push(performance.now() - start);
        }
        return times;""")
    report(f"from a key to the filtered list of 100,000, median (worst {max(times):.0f} ms)", median(times), 200, "ms")


with Cluster() as cluster, chromium() as browser, Tab(browser, cluster) as tab:
    first_paint(tab)
    for figure in events, long_log, many_jobs:
        figure(tab, cluster)
