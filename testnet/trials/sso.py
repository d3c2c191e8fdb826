"""Single sign-on from end to end, with oidc-provider-mock as the provider."""

import subprocess
from typing import Any

import requests
from cluster import Cluster, check, eventually, free_port, is_listening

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
    check("the way back is refused in another browser", visit(url, leave("8")[1]).status_code == visit(url).status_code == 403)
    ada = visit(url.replace(cluster.url, cluster.url_of("m2")), cookies)
    check("another master ends the sign-in, and her group gives her a role", roles(ada) == {"shop": "operator"})
    check("the code works once", visit(url, cookies).status_code == 403)
    for subject, name in ("9", "ada"), ("10", "admin"):
        other = who(visit(*leave(subject, preferred_username=name, groups=["ops"])))
        check(f"nobody else becomes {name} by that name", other["name"].startswith(f"{name}-"))
    check("under a new name she has the same account", who(visit(*leave("7", preferred_username="king", groups=["ops"])))["name"] == "ada")
    check("without the group she is refused", visit(*leave("7", preferred_username="ada", groups=["/ops"])).status_code == 403)
    check("and her open session has no role left", roles(ada) == {})
    entries = list(cluster.all("audit", by="ada"))
    check("the audit log has it all", [entry["action"] for entry in entries] == ["session.refuse", "user.update"] + ["session.create"] * 2)
    check("with the groups that came", 'groups: "/ops"' in entries[0]["diff"])
    logged = [line for line in (cluster.folder / "m1" / "log").read_text().splitlines() if "event=sso.refused" in line]
    check("and so has the master's log", "name=ada" in logged[-1] and "/ops" in logged[-1])
    check("which also tells of the code that was used twice", any("invalid_grant" in line for line in logged))


def main():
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


main()
