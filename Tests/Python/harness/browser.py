"""Debian's Chromium at a cluster's console."""

import re
import subprocess
from contextlib import contextmanager
from urllib.parse import urlsplit

from axe_core_python.sync_playwright import Axe
from playwright.sync_api import ConsoleMessage, Locator, expect, sync_playwright

from harness.cluster import ROOT, eventually

PATIENCE_MS = 90_000
# Prose is known by its small words. Code, logs, the text of messages and what is marked as English may have them.
ENGLISH_IN_CHINESE = r"""() => document.documentElement.lang !== 'zh-CN' ? [] : [...document.querySelectorAll('body *')]
    .filter(element => !element.closest('code, pre, .log, .excerpt, .said, noscript, [lang=en]'))
    .flatMap(element => [...element.childNodes].map(node => node.data).concat(element.title, element.ariaLabel, element.placeholder))
    .filter(text => /(^| )(the|an?|is|of|ha[sd]|for|and|not?|to|in|at|by|with|every|ago) [a-z\d]/i.test(text ?? ''))"""
expect.set_options(timeout=PATIENCE_MS)


@contextmanager
def chromium(package="chromium"):
    """`package` may also be chromium-headless-shell: the same engine without the browser's own windows, which cost much time."""
    subprocess.run([ROOT / "scripts/packages", package, "fonts-inter", "fonts-noto-cjk"], check=True)
    with sync_playwright() as playwright:
        yield playwright.chromium.launch(executable_path=f"/usr/bin/{package}")


class Tab:
    """A page that is signed in by a link, and notes whatever the browser complains of."""

    # Whether `examine` keeps a picture; a failure always does.
    keeps_pictures = True
    # The paths that any tab has asked for.
    requested: set[str] = set()

    def __init__(self, browser, cluster, token=None, url=None, **options):
        self.url, self.faults, self.expected = url or cluster.url, [], "^$"
        self.context = browser.new_context(
            **{"locale": "en-GB", "timezone_id": "Europe/Berlin", "viewport": {"width": 1280, "height": 860}} | options
        )
        self.context.set_default_timeout(PATIENCE_MS)
        self.page = self.context.new_page()
        self.page.on("console", self.read_console)
        self.page.on("request", lambda request: Tab.requested.add(urlsplit(request.url).path))
        self.page.on("pageerror", lambda error: self.complain(error.stack))
        answer = cluster.session.post(f"{self.url}/v1/sessions:link", headers={"Authorization": f"Bearer {token or cluster.token}"})
        self.page.goto(answer.json()["link"])
        self.page.get_by_role("button").click()
        self.settle()

    def __enter__(self):
        return self

    def __exit__(self, failure, *_):
        if failure and not self.page.is_closed():
            self.picture("failure")
        self.context.close()
        assert not self.faults, "\n".join(dict.fromkeys(self.faults))

    def read_console(self, message: ConsoleMessage) -> None:
        # An editor checks its draft in the background, and that check is refused if a save overtakes it. A refused save is a fault.
        is_overtaken_check = "dry_run" in message.location["url"] and re.search("status of (409|412)", message.text)
        if message.type in ("error", "warning") and not is_overtaken_check:
            self.complain(message.text)

    def complain(self, text):
        if not re.search(self.expected, text):
            self.faults.append(f"{self.page.url}: {text}")

    def expect_refusal(self, status):
        """Chromium logs every refused request as an error."""
        self.expected += f"|^Failed to load resource.*({status})"

    def open(self, address):
        self.page.goto(f"{self.url}/#/{address}")
        # The page hears of its new address after the browser does.
        self.page.evaluate("new Promise(requestAnimationFrame)")
        self.settle()

    def settle(self):
        expect(self.page.locator("header nav")).to_be_visible()
        expect(self.page.locator(".loading")).to_have_count(0)

    def sees(self, text, within="body"):
        expect(self.page.locator(within).first).to_contain_text(text)

    def reach(self, element):
        """Presses Tab until the element has the focus."""
        expect(element).to_be_visible()
        for _ in range(150):
            if element.evaluate("element => element === document.activeElement"):
                return
            self.page.keyboard.press("Tab")
        raise AssertionError(f"the keyboard does not reach {element}")

    def front(self):
        dialog = self.page.locator("dialog")
        return dialog if dialog.count() else self.page

    def press(self, name, role="button", within=None):
        self.reach((within or self.front()).get_by_role(role, name=name, exact=True).first)
        self.page.keyboard.press("Space" if role in ("checkbox", "radio") else "Enter")

    def choose(self, name: str, role: str = "button", within: Locator | None = None) -> None:
        """Opens a menu of further actions with the keyboard, and chooses one."""
        self.reach((within or self.page).get_by_label("More actions").first)
        self.page.keyboard.press("Enter")
        self.press(name, role, within)

    def type(self, label, text, then=None):
        self.reach(self.front().get_by_label(re.compile(f"^{label}")).and_(self.page.locator("input, textarea")).first)
        self.page.keyboard.press("Control+A")
        self.page.keyboard.insert_text(text)
        if then:
            self.page.keyboard.press(then)

    def tap(self, name: str, role: str = "button") -> None:
        """Touches a control, which has to be large enough for a thumb."""
        control = self.front().get_by_role(role, name=name, exact=True).first
        box = control.bounding_box()
        assert min(box["width"], box["height"]) >= 44, f"{name} measures {box}"
        control.tap()

    def until(self, script, seconds=60):
        return eventually(lambda: self.page.evaluate(script), seconds)

    def picture(self, name, folder=".build/console", whole=True):
        self.page.screenshot(path=ROOT / folder / f"{name}.png", full_page=whole, caret="initial")

    def examine(self, name):
        """Keeps a picture, and notes what axe finds, a page that is too wide, markup that was text, and English among Chinese."""
        if self.keeps_pictures:
            self.picture(name)
        if not self.page.evaluate("'axe' in window"):
            self.page.evaluate(Axe().axe_script)
        for fault in self.page.evaluate("axe.run({ preload: false, resultTypes: ['violations'] }).then(found => found.violations)"):
            self.faults.append(f"{name}: {fault['id']}: {fault['nodes'][0]['html'][:150]}")
        if self.page.evaluate("document.documentElement.scrollWidth > innerWidth"):
            self.faults.append(f"{name}: wider than its window")
        if self.page.locator("body img").count():
            self.faults.append(f"{name}: text has become an element")
        self.faults += [f"{name}: not translated: {text}" for text in self.page.evaluate(ENGLISH_IN_CHINESE)]
