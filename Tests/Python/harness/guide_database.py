"""The shop's database, which some pages of the manual take for granted."""

import os
import subprocess
from urllib.parse import urlsplit

from harness.cluster import ROOT
from harness.guide_reader import GuideReader


def query(url: str, statement: str) -> str:
    return subprocess.check_output(["psql", "-XAtc", statement, url], text=True).strip()


def start_shop_database(reader: GuideReader) -> str:
    """Starts a server in place of db.example.com, saves its password as `password.txt`, and returns the database's URL."""
    script, folder = ROOT / "testnet/postgres", reader.home / "postgres"
    reader.stack.callback(subprocess.run, [script, "remove", folder], check=True)
    server = urlsplit(subprocess.check_output([script, "start", folder, "--while", str(os.getpid())], text=True).strip())
    query(server.geturl(), "CREATE DATABASE shop")
    url = server._replace(path="/shop").geturl()
    query(url, "CREATE TABLE sessions (username text, expires date)")
    query(url, "INSERT INTO sessions VALUES ('ada', current_date - 7), ('grace', current_date + 7)")
    (reader.home / "password.txt").write_text(f"{server.password}\n")
    reader.replacements |= {"db.example.com": "127.0.0.1", "5432": str(server.port)}
    return url
