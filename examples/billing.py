"""A worker in Python. Try it from the root of a checkout, while `rota dev` runs:

    token=$(rota token create --role worker --app billing)
    ROTA_TOKEN=$token ROTA_URL=http://127.0.0.1:8482 PYTHONPATH=clients/python python3 examples/billing.py

The address is the one that `rota dev` prints for workers. Then type `rota job run close-month --wait` in another terminal.
"""

from rota_worker import Worker

worker = Worker("billing", build=417)


@worker.on("close-month", due="0 2 1 * *", zone="Europe/Berlin", payload={"month": "last"}, retries=2)
def close_month(run):
    run.log(f"closing {run.payload['month']}")
    for page in range(1, 41):
        run.sleep(0.02)  # A kill ends the handler here.
        run.progress(page * 100 / 40, f"page {page}")
    run.set("pages", 40)


worker.run()
