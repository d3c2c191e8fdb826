"""PGQueuer as a rival, whose jobs each make an HTTP call.

queue_rival.py fill DATABASE COUNT                                  makes new tables with jobs that are due tomorrow
queue_rival.py work DATABASE URL CALLS BATCH CLAIMED CONNECTIONS    prints a line, and works until it is killed
"""

import sys
from datetime import timedelta

import aiohttp
import asyncpg
import uvloop
from pgqueuer import Job, Queries, QueueManager


async def fill(database: str, count: int) -> None:
    queries = Queries.from_asyncpg_connection(await asyncpg.connect(database))
    if await queries.schema_is_installed():
        await queries.uninstall()
    await queries.install()
    payloads: list[bytes | None] = [b'{"order":%d}' % number for number in range(count)]
    await queries.enqueue(["call"] * count, payloads, [0] * count, [timedelta(days=1)] * count)


async def work(database: str, url: str, calls: int, batch: int, claimed: int, connections: int) -> None:
    if connections == 1:
        queries = Queries.from_asyncpg_connection(await asyncpg.connect(database))
    else:
        queries = Queries.from_asyncpg_pool(await asyncpg.create_pool(database, min_size=connections, max_size=connections))
    manager = QueueManager(queries)
    async with aiohttp.ClientSession(connector=aiohttp.TCPConnector(limit=calls), raise_for_status=True) as session:

        @manager.entrypoint("call")
        async def call(job: Job) -> None:
            async with session.post(url, data=job.payload) as response:
                await response.read()

        print("ready", flush=True)
        await manager.run(timedelta(seconds=1), batch, max_concurrent_tasks=claimed, log_aggregation_interval=timedelta(0))


if __name__ == "__main__":
    verb, address, *words = sys.argv[1:]
    uvloop.run(fill(address, int(words[0])) if verb == "fill" else work(address, words[0], *map(int, words[1:])))
