"""Single sign-on from end to end, with oidc-provider-mock as the provider."""

import subprocess
from typing import Any

import requests
from harness.cluster import Cluster, eventually, free_port, is_listening

BROWSER = {"User-Agent": "Mozilla/5.0 Chrome/156.0.0.0", "Sec-Fetch-Mode": "navigate", "Sec-Fetch-Site": "cross-site"}


def visit(url, cookies=None):
    return requests.get(url, headers=BROWSER, cookies=cookies, allow_redirects=False)


def sign_ins(cluster, issuer):
    def leave(subject, **claims):
        """Answers where the provider sends the browser back to, and the cookies that it has."""
        requests.put(f"{issuer}/users/{subject}", json=claims).raise_for_status()
        start = visit(f"{cluster.url}/sso")
        back = requests.post(start.headers["Location"], data={"sub": subject}, allow_redirects=False)
        assert back.is_redirect, back.text
        return back.headers["Location"], start.cookies.get_dict()

    def who(answer: requests.Response) -> dict[str, Any]:
        return visit(f"{cluster.url}/v1/whoami", answer.cookies.get_dict()).json()

    def roles(answer):
        return who(answer).get("roles")

    url, cookies = leave("7", preferred_username="ada", groups=["ops"])
    assert visit(url, leave("8")[1]).status_code == visit(url).status_code == 403, "the way back is refused in another browser"
    ada = visit(url.replace(cluster.url, cluster.url_of("m2")), cookies)
    assert roles(ada) == {"shop": "operator"}, "another master ends the sign-in, and her group gives her a role"
    assert visit(url, cookies).status_code == 403, "the code works once"
    for subject, name in ("9", "ada"), ("10", "admin"):
        other = who(visit(*leave(subject, preferred_username=name, groups=["ops"])))
        assert other["name"].startswith(f"{name}-"), f"nobody else becomes {name} by that name"
    assert who(visit(*leave("7", preferred_username="king", groups=["ops"])))["name"] == "ada", "under a new name she has the same account"
    assert visit(*leave("7", preferred_username="ada", groups=["/ops"])).status_code == 403, "without the group she is refused"
    assert roles(ada) == {}, "and her open session has no role left"
    entries = list(cluster.all("audit", by="ada"))
    assert [entry["action"] for entry in entries] == ["session.refuse", "user.update"] + ["session.create"] * 2, "the audit log has it all"
    assert 'groups: "/ops"' in entries[0]["diff"], "with the groups that came"
    logged = [line for line in (cluster.folder / "m1" / "log").read_text().splitlines() if "event=sso.refused" in line]
    assert "name=ada" in logged[-1] and "/ops" in logged[-1], "and so has the master's log"
    assert any("invalid_grant" in line for line in logged), "which also tells of the code that was used twice"


def test_sign_ins_at_a_real_provider() -> None:
    port = free_port()
    issuer = f"http://127.0.0.1:{port}"
    provider = subprocess.Popen(["oidc-provider-mock", "--port", str(port)], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    try:
        with Cluster(masters=2) as cluster:
            secret = cluster.folder / "client-secret"
            secret.write_text("s3cret\n")
            flags = ["--oidc-issuer", issuer, "--oidc-client-secret-file", secret, "--oidc-role", "ops=operator@shop"]
            for master in "m1", "m2":
                cluster.restart(master, *flags, "--public-url", cluster.url)
            eventually(lambda: is_listening(port))
            sign_ins(cluster, issuer)
    finally:
        provider.kill()
