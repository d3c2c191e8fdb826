"""A worker whose handler does its work at the URL in its payload, and waits there until it is cancelled or may go on."""

from urllib.request import Request, urlopen

from rota_worker import Run, Worker

worker = Worker("app", slots=20)


@worker.on("work")
def work(run: Run) -> None:
    urlopen(Request(run.payload["begin"], method="POST")).close()
    while True:
        # Work that is done counts, even if its run has been cancelled meanwhile.
        is_cancelled = run.cancelled.wait(0.1)
        if urlopen(run.payload["gate"]).read() == b"open":
            break
        if is_cancelled:
            run.check()
    if run.payload["fails"]:
        raise RuntimeError("it was meant to fail")


worker.run(grace=0)
