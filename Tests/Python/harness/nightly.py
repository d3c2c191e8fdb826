"""Which end-to-end tests run only in `make check`, and which must run for every commit. Each is named by the beginning of its id.

A new test runs for every commit. When `make test-commit` exceeds its budget, move the slowest tests here that no guarantee needs.
"""


def swift(*files: str) -> tuple[str, ...]:
    return tuple(f"test_swift_clusters.py::test_file[{file}Tests.swift]" for file in files)


# The README's guarantees. `make test` adds a cluster on each store whose nodes and store are killed.
GUARANTEES = {
    "One start": (
        "test_dropped_calls.py",
        "test_hiccups.py::test_one_time_jobs_run_once_while_the_store_hangs",
        "test_outages.py::test_tasks_survive_a_failover_and_never_overlap",
        "test_outbox.py::test_a_shop_whose_parts_are_killed[mariadb]",
        "test_run_ends.py::test_work_that[ends_while_the_runner_stalls]",
        "test_run_ends.py::test_work_that[is_stopped_without_the_store]",
        "test_timers.py::test_no_timer_is_lost_or_repeated_under_faults",
        *swift("Runner"),
    ),
    "No silent loss": ("test_dropped_work.py", "test_troubles.py::test_dead_node", *swift("Verdict")),
    "Edits take effect at once": swift("JobLifecycle"),
    "Kill means gone": swift("KillProof", "JobLifecycle"),
    "No open door": swift("Host", "Key", "RevokedRights"),
}

# These test the simulator and the libraries' conformance suite with planted mistakes. The last two also run that suite on their library.
OF_TOOLS = (
    "test_swift_clusters.py::test_the_simulator_notices_planted_mistakes",
    "test_worker_libraries.py::test_java",
    "test_worker_libraries.py::test_swift",
)

SLOWEST = (
    *(f"test_app_access.py::test_a_command_ends_as_it_does_for_an_admin[billing/{job}]" for job in ("flaky", "slow")),
    "test_autoscaling.py",
    "test_chains.py::test_a_backfill_keeps_its_days_apart",
    "test_chains.py::test_an_approval_keeps_its_deadline_when_it_moves",
    "test_company_postgres.py",
    "test_console_job_page.py",
    "test_console_journeys.py",
    "test_console_operating.py",
    "test_console_routes.py",
    "test_deploys.py",
    "test_far_store.py",
    "test_faults.py",
    "test_growth.py",
    "test_guides.py::test_examples",
    *(
        f"test_isolation.py::test_bystanders_of[{trouble}"
        for trouble in ("a_locked_timer", "a_log_that", "a_refused_job", "approvals", "handlers", "log_space", "lookups", "runs_in_workers")
    ),
    "test_isolation.py::test_bystanders_of[a_burst",
    "test_isolation.py::test_bystanders_of[slots_taken_b",
    "test_isolation.py::test_a_node_without_descriptors_fails_no_run",
    "test_job_history.py",
    "test_kubeconfig.py",
    "test_limits.py",
    "test_log_holders.py",
    "test_messages.py",
    "test_move.py",
    "test_old_data.py::test_it_survives_a_killed_move",
    *(f"test_old_data.py::test_it_opens_in_place[{release}-{store}]" for release in ("0.1.0", "0.2.0") for store in ("postgres", "etcd")),
    "test_old_data.py::test_its_backup_is_restored[0.3.0-",
    "test_outbox.py::test_a_row_that_outlives_its_timer",
    *(f"test_outbox.py::test_a_shop_whose_parts_are_killed[{variant}]" for variant in ("postgresql", "typescript", "go")),
    "test_outbox.py::test_an_outbox_that_is_not_drained_is_listed",
    "test_outbox.py::test_rows_become_timers[mariadb]",
    "test_pod_faults.py",
    "test_pods_recorded.py",
    "test_python_worker.py",
    *(f"test_rehearsal.py::test_each_kind_of_restore_leaves_the_original_alone[{store}]" for store in ("etcd", "sqlite")),
    *(f"test_run_ends.py::test_work_that[{fault}]" for fault in ("never_begins", "ends_while_the_worker_stalls", "is_killed_or_times_out")),
    "test_runner_kills.py",
    "test_typescript_and_go.py::test_a_handler_that_blocks",
    *(f"test_troubles.py::test_{name}" for name in ("cut_off_node", "hanging_store", "idle", "no_node_alive", "silent_runner")),
    *swift("Backup", "Cooldown", "EndlessWait", "LogHistory", "WindowCatchUp"),
)

NIGHTLY = OF_TOOLS + SLOWEST
# These run both for a commit and at night, because test_console_routes.py needs the requests of all tests of the console.
REPEATED_NIGHTLY = ("test_console_",)
