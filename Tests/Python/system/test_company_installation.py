"""Root follows the manual with the tar file, against a PostgreSQL with TLS, a user who owns one schema, PgBouncer and a standby."""

import os
import re
import subprocess
from datetime import datetime
from pathlib import Path

import pytest

from harness.cluster import PROGRAMS, ROOT, eventually
from harness.company_hosts import CompanyHost, company_hosts
from harness.manual import Page, shows

GUIDE = Page(ROOT / "docs/operate/postgresql.md")
PASSWORD = "Xy7/Kq9@Lm?#x"
AS_POSTGRES = (
    "cd /run/db; PATH=$(ls -d /usr/lib/postgresql/*/bin | tail -n 1):$PATH setpriv --reuid=postgres --regid=postgres --init-groups"
)
SERVERS = """
set -e
openssl req -x509 -newkey rsa:2048 -nodes -keyout ca.key -out ca.pem -subj /CN=company
openssl req -x509 -newkey rsa:2048 -nodes -keyout db.key -out db.pem -subj /CN=db1 -CA ca.pem -CAkey ca.key \\
    -addext subjectAltName=DNS:db1 -addext basicConstraints=CA:FALSE
initdb -D primary --no-sync
printf '%s\\n' 'local all postgres trust' 'local replication postgres trust' 'hostssl all all all scram-sha-256' >primary/pg_hba.conf
printf '%s\\n' ssl=on "ssl_cert_file='$PWD/db.pem'" "ssl_key_file='$PWD/db.key'" "unix_socket_directories='$PWD'" >>primary/postgresql.conf
pg_ctl start -w -D primary -l primary.log -o '-p 5433'
createdb -h "$PWD" -p 5433 rota
pg_basebackup -h "$PWD" -p 5433 -D standby -R --checkpoint=fast
pg_ctl start -w -D standby -l standby.log -o '-p 5434'
psql -h "$PWD" -p 5433 -c "ALTER SYSTEM SET synchronous_standby_names = '*'" -c 'SELECT pg_reload_conf()'
"""
POOLER = """
[databases]
rota = host=127.0.0.1 port={port}
[pgbouncer]
listen_addr = *
listen_port = 5432
unix_socket_dir =
pool_mode = transaction
server_login_retry = 1
auth_type = scram-sha-256
auth_file = /run/db/users
client_tls_sslmode = require
client_tls_cert_file = /run/db/db.pem
client_tls_key_file = /run/db/db.key
server_tls_sslmode = require
pidfile = /run/db/pooler.pid
logfile = /run/db/pooler.log
"""


def block(containing: str, page: Page = GUIDE) -> str:
    [found] = [text for text in page.blocks if containing in text]
    return found


def start_database(host: CompanyHost) -> None:
    host.type("install -d -o postgres /run/db")
    host.type(f"{AS_POSTGRES} bash", SERVERS)
    statements = block("CREATE SCHEMA").replace("'PASSWORD'", f"'{PASSWORD}'")
    host.type(f"{AS_POSTGRES} psql -v ON_ERROR_STOP=1 -h /run/db -p 5433 rota", statements)
    host.save("/run/db/users", f'"rota" "{PASSWORD}"\n')
    host.save("/run/db/pooler.ini", POOLER.format(port=5433))
    host.type(f"{AS_POSTGRES} pgbouncer -q -d /run/db/pooler.ini </dev/null &>/dev/null")


@pytest.mark.slow
@pytest.mark.usefixtures("root")
def test_jobs_go_on_after_a_failover_behind_the_pooler(tmp_path: Path) -> None:
    variables = {"DESTDIR": str(tmp_path), "ROTA_PROGRAMS": str(PROGRAMS), "GZIP": "-1"}
    subprocess.run([ROOT / "packaging/dist"], env=os.environ | variables, check=True)
    [tar] = tmp_path.glob("*.tar.gz")
    with company_hosts() as (database, first, second):
        start_database(database)
        for host in first, second:
            host.type(f"tar -xzf {tar}")
        unpacked = "export PATH=$(echo ~/rota-*/bin):$PATH; "
        first.save("ca.pem", database.type("cat /run/db/ca.pem"))
        first.save("store.url", block("sslrootcert=").replace("PASSWORD", PASSWORD))
        for line, *shown in [step.splitlines() for step in re.split(r"^\$ ", block("rota-master init"), flags=re.M)[1:]]:
            assert shows(shown, first.type(unpacked + line))
        first.type("rm ca.pem")
        eventually(lambda: "all is well" in first.type("rota status", may_fail=True))

        invite, join = re.findall(r"\$ (.*) \| ssh web3 (.*)", block("--role master", Page(ROOT / "docs/operate/hosts.md")))[0]
        second.type(unpacked + join, first.type(f"{invite} 2>/dev/null"))
        eventually(lambda: second.type("rota node list", may_fail=True).count("alive") == 4)
        for host in first, second:
            assert " 0 FAIL" in host.type("rota doctor --local")

        def ticks() -> list[int]:
            found = [line for host in (first, second) for line in host.type("cat /run/ticks").split()]
            return sorted(int(datetime.fromisoformat(line).timestamp()) for line in found)

        for host in first, second:
            host.type("install -m 666 /dev/null /run/ticks")
        tick = "{schedule: '* * * * * *', overlap: allow, misfire: all(1000), shell: 'echo $ROTA_SCHEDULED_AT | tee -a /run/ticks'}"
        first.type("rota apply -f -", f"name: tick\nspec: {tick}")
        eventually(lambda: len(ticks()) >= 3)

        database.type(f"{AS_POSTGRES} pg_ctl stop -m immediate -D primary")
        database.save("/run/db/pooler.ini", POOLER.format(port=5434))
        database.type("kill -HUP $(cat /run/db/pooler.pid)")
        # The pooler keeps the greeting that it gets now, in which the server is read-only.
        eventually(lambda: "standby" in first.type("rota-master store show", may_fail=True))
        before = len(ticks())
        database.type(f"{AS_POSTGRES} pg_ctl promote -w -D standby")
        eventually(lambda: len(ticks()) > before + 15, what="jobs go on by themselves")
        eventually(lambda: (times := ticks()) == list(range(times[0], times[-1] + 1)), what="each second has run once")
        eventually(lambda: re.search(r"^\d{4}-", second.type("rota run logs tick", may_fail=True)), what="logs are kept again")
        assert not any(part in host.type("cat /run/*.log") for host in (first, second) for part in ("Xy7", "Kq9"))
