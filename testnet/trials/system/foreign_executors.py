"""Executors of XXL-JOB as their own manuals write them. Words: pyxxl or fastapi, the admin's address, a port."""

import asyncio
import sys

kind, admin, port = sys.argv[1:]
own = f"http://127.0.0.1:{port}"

if kind == "pyxxl":
    from pyxxl import ExecutorConfig, PyxxlRunner
    from pyxxl.ctx import g

    config = ExecutorConfig(
        f"{admin}/api/", "shop", "default_token", executor_url=own, executor_listen_host="127.0.0.1", executor_listen_port=int(port)
    )
    runner = PyxxlRunner(config)

    @runner.register(name="nap")
    async def nap():
        data = g.xxl_run_data
        g.logger.info(f"part {data.broadcastIndex} of {data.broadcastTotal} at {port}")
        try:
            await asyncio.sleep(float(data.executorParams))
        except asyncio.CancelledError:
            print("nap was cancelled", flush=True)
            raise

    runner.run_executor()
else:
    import uvicorn
    from fastapi import FastAPI
    from fastapi_xxljob import FastAPIXXLJob, XXLJobResponse

    app = FastAPI()
    settings = {"ADMIN_ADDRESSES": admin, "ACCESS_TOKEN": "default_token", "EXECUTOR_APP_NAME": "api", "EXECUTOR_ADDRESS": own}
    executor = FastAPIXXLJob(app, {f"XXL_JOB_{name}": value for name, value in settings.items()})

    @executor.on_run("greet")
    async def greet(call):
        await executor.callback_success(log_id=call.log_id, log_date_time=call.log_date_time, message=f"hello {call.executor_params}")
        return XXLJobResponse.success()

    uvicorn.run(app, host="127.0.0.1", port=int(port))
