# Every target is one line; what it runs can also be typed directly. `make help` prints the headings, and the comment above each target.
.PHONY: $(shell sed -n 's/^\([a-z][a-z0-9-]*\):.*/\1/p' Makefile)
# Only the command line sets this, not the environment.
NAME =
# The long form of the end-to-end tests that have the next word in their name, with the release programs.
FULL = $(if $(ROTA_PROGRAMS),,./scripts/build && ROTA_PROGRAMS=bin) ./scripts/test e2e --full -n0 -s -k

## Every day

# This list. NAME=checks, releases, long, searches, soaks or benchmarks lists more, and NAME=all everything.
help: ; @awk -v name='$(or $(NAME),every)' '/^## / { on = name == "all" || tolower($$2) == name; if (on) print substr($$0, 4) } on && /^[a-z0-9-]+:/ { sub(/:.*/, ""); printf "  %-16s %s\n", $$0, text } { text = substr($$0, 3) }' Makefile
# The three programs as the tests use them, into .build/debug.
build: packages ; ./scripts/build-programs
# Unit tests on all three stores, simulators, and one real cluster on each store. It needs no root.
test: ; ./scripts/test unit
# Rota's own behaviour from end to end, and the console in a browser. It needs no root.
test-e2e: ; ./scripts/test e2e
# Swift's format, the types of the console, of Python and of TypeScript, all Java and Go, and the scripts.
lint: ; ./scripts/lint
# Regenerates docs/reference and the console's fields and types. A recording always fails, so the tests then run again.
generated: ; tests='/(Reference|Catalogue|ConsoleFields|ConsoleTypes)Tests.swift'; RECORD_GOLDEN=1 ./scripts/test --filter "$$tests" >/dev/null; ./scripts/test --filter "$$tests"
# The manual as a site with search, into .build/manual; the masters of a testnet serve it.
docs: ; ./packaging/manual
# What CI runs for every commit, and then the nightly parts: all other suites, the tools' build and tsan; as root.
check: ; .ci/run all
# A cluster on this machine.
up: ; ./testnet/up
# Ends that cluster.
down: ; ./testnet/down
# Installs the Debian packages that a build needs, or names them if you are not root.
packages: ; @./scripts/packages
# Removes all that was built.
clean: ; rm -rf .build .build-tsan .build-fuzz .build-released bin dist clients/java/target
# The three programs, into bin/.
release: packages ; ./scripts/build
# The same into /usr/local, or PREFIX=FOLDER.
install: release ; ./packaging/manual || echo "  installing without the manual, whose build needs PyPI"; ./packaging/install
# The figures of docs/reference/benchmarks.md; NAME=timers runs bench-timers, and so on.
bench: bench-$(or $(NAME),table)
# Ten minutes of faults on each store; NAME=chains runs soak-chains, and so on.
soak: soak-$(or $(NAME),cluster)
# Gossip in simulated clusters; NAME=timers runs sim-timers, and so on.
sim: sim-$(or $(NAME),gossip)

## Checks that are parts of `make check`

# The part of test-e2e that CI runs for every commit, with tests of each guarantee in the README.
test-commit: ; ./scripts/test e2e --commit
# The rest of test-e2e: its slowest tests, and those of the tools.
test-nightly: ; ./scripts/test e2e --nightly
# The last release's own tests against today's programs, and an upgrade from it; PARTS=--help lists the parts.
test-released: ; ./scripts/test released $(PARTS)
# Other people's servers and clients, containers, full disks, Helm and the tar file; as root.
test-system: ; ./scripts/test system
# The README's two commands in a fresh Debian 13, by a user without root, and then the tests that need root; as root.
test-debian13: ; ./Tests/Machines/debian13
# A cross-build for arm64, and clusters of it in an emulated machine; as root.
test-arm64: ; ./Tests/Machines/arm64/test
# The unit tests under ThreadSanitizer, without the modules that start no thread.
tsan: packages ; ./scripts/tsan
# All that the tests need: the programs, the Swift tests, and a worker.
build-tests: packages ; ./scripts/build-debug --product rotaPackageTests && ./scripts/build-debug --product protocol-worker
# The benchmarks and tools, which the tests' build leaves out.
build-tools: packages ; ./scripts/build-debug
# The tests of the source tree's own rules.
tidy: ; ./scripts/test --filter '^TidyTests'
# The same for lint and the tests of every commit.
ci-packages: ; @./scripts/packages @lint @e2e

## Releases

# A tar file for any Linux, with the programs and all that they load, into dist/.
dist: ; ./packaging/dist
# The Java library with its sources and Javadoc, into clients/java/target; it needs only a JDK.
jar: ; ./clients/java/build jar && ./clients/java/build javadoc
# The three Debian packages, into dist/.
deb: ; ./packaging/deb
# The tar file, the Debian packages, the jar, the wheel, the npm package, the images and the chart, with their checksums, into dist/; as root.
artifacts: ; ./packaging/artifacts
# Images of node, master and a PostgreSQL for the compose file, by podman.
images: deb ; ./packaging/containers/build
# Renews the README's pictures of the console.
pictures: packages ; ./scripts/run console_pictures

## Long forms of end-to-end tests

# The API's description is valid, and real answers to thousands of made-up requests agree with it.
verify-api: packages ; ./scripts/run verify_api
# The console in Chromium: every view in all its looks, with pictures in .build/console, and journeys by keyboard.
test-console: ; ./scripts/test e2e --full -k console
# The manual's first worker in a package of its own.
test-workers: packages ; ./scripts/run worker_package
# Members of the build in ROTA_OTHER_BUILD=FOLDER are updated to this one while tasks run.
test-upgrade: packages ; : $${ROTA_OTHER_BUILD:?name the folder of the older programs} && ./scripts/test --filter '^ClusterTests.*/UpgradeTests.swift'
# Container tasks under kills; then the compose file: a container is killed, and all go down and up. As root.
test-containers: images ; ROTA_PROGRAMS=bin ./scripts/test system --full -k container && ./Tests/Machines/containers
# Pod tasks under faults, and the Helm chart, on a real kubelet; as root, with Kubernetes 1.34 and helm on the PATH.
test-kubernetes: images ; ./scripts/run pods && ./scripts/run chart
# The packages from install to purge, and a crontab beside Debian's cron, in an emulated machine with systemd.
test-systemd: deb ; ./Tests/Machines/systemd/test
# The tar file in such a machine, from init to an upgrade.
test-dist: dist ; ./scripts/packages qemu-system-x86 mmdebstrap && ./Tests/Machines/systemd/guest Tests/Machines/systemd/folder Tests/Machines/checking.sh dist/rota-*.tar.gz

## Searches for rare faults

# Each reader of untrusted input under libFuzzer, for ROTA_FUZZ_SECONDS.
fuzz: ; ./Fuzzing/run $${ROTA_FUZZ_SECONDS:-60}
# Gossip in ten thousand small clusters under faults drawn by their seeds, and among a thousand nodes.
sim-gossip: ; swift build -c release --product simulate-gossip && .build/release/simulate-gossip --seeds $${ROTA_SIM_SEEDS:-10000} && .build/release/simulate-gossip bench 1000
# Thousands of whole clusters, scheduler, sessions, runs and store, and then mistakes made on purpose.
sim-cluster: ; swift build -c release --product simulate-cluster && .build/release/simulate-cluster --seeds $${ROTA_SIM_SEEDS:-2000} && .build/release/simulate-cluster mutants
# A thousand hours of such clusters that send alerts, to channels that refuse, hang and recover.
sim-alerts: ; swift build -c release --product simulate-cluster && .build/release/simulate-cluster --troubles drawn,alerts --hours 2 --seeds $${ROTA_SIM_SEEDS:-500}
# The same for a chain that somebody keeps repairing.
sim-repairs: ; swift build -c release --product simulate-cluster && .build/release/simulate-cluster --troubles drawn,repairs --hours 2 --seeds $${ROTA_SIM_SEEDS:-500}
# The same with edits of every field of schedules, and a backlog that cannot start.
sim-settings: ; swift build -c release --product simulate-cluster && .build/release/simulate-cluster --troubles drawn,settings --hours 2 --seeds $${ROTA_SIM_SEEDS:-500}
# The same with timers that are set, replaced and cancelled right at their time.
sim-timers: ; swift build -c release --product simulate-cluster && .build/release/simulate-cluster --troubles drawn,timers --hours 2 --seeds $${ROTA_SIM_SEEDS:-500}
# The same with long outages of the store for all nodes or for some, and with nodes that are new meanwhile.
sim-outages: ; swift build -c release --product simulate-cluster && .build/release/simulate-cluster --troubles drawn,outages --hours 2 --seeds $${ROTA_SIM_SEEDS:-500} && .build/release/simulate-cluster --troubles settings,outages --hours 2 --seeds $${ROTA_SIM_SEEDS:-500}
# A million schedules against the slow reference; ROTA_CRON_CASES and ROTA_CRON_SEED choose others.
prove-cron: ; swift run -c release prove-cron
# The same, and then other cron evaluators in Go, Java and Python.
verify-cron: packages prove-cron ; ./Benchmarks/cron/prepare && swift build -c release --product cron-judge && .build/release/cron-judge verify

## Soaks

# The cluster tests, with ten minutes of faults on each store; with ROTA_OTHER_BUILD=FOLDER one node is of that build.
soak-cluster: packages ; ROTA_SOAK_SECONDS=$${ROTA_SOAK_SECONDS:-600} ./scripts/test --filter '^ClusterTests'
# All nodes sleep for ten minutes; under every misfire policy, each scheduled time has its verdict.
soak-sleep: packages ; ROTA_SLEEP_SECONDS=$${ROTA_SLEEP_SECONDS:-600} ./scripts/test --filter '^ClusterTests.*/VerdictTests.swift'
# A thousand kills of a node under two hundred tasks.
soak-runner: packages ; ROTA_NODE_KILLS=$${ROTA_NODE_KILLS:-1000} ./scripts/test --filter '^ClusterTests.*/RunnerTests.swift'
# Ten minutes of racing processes and of faults on each store; an account of every start, claim and scheduled time.
soak-store: packages ; ./Benchmarks/store/race soak sqlite postgres etcd
# Ten minutes of a graph of twelve jobs on each store, while members and the store are killed.
soak-chains: packages ; ./scripts/run chains_soak
# Ten minutes of sets, replacements and cancels of timers on each store, with kills and partitions.
soak-timers: packages ; export ROTA_TIMER_SECONDS=$${ROTA_TIMER_SECONDS:-600} && $(FULL) timer_is_lost
# A shop with 10,000 orders, in three languages and on two databases, whose parts are killed at random.
soak-outbox: packages ; $(FULL) shop_whose_parts
# A hundred kills of the runner under a worker's job that forbids overlap.
soak-overlap: packages ; $(FULL) runner_kills
# Two thousand retries with back-offs of milliseconds, on a busy machine.
soak-retries: packages ; $(FULL) quick_retries
# A thousand kills of workers, nodes and runners, and a worker that is frozen past its lease.
soak-workers: packages ; ./scripts/run workers_soak
# Three hundred kills of Java workers, nodes and runners.
soak-java: packages ; ./scripts/packages default-jdk-headless && ./scripts/run workers_soak 300 sqlite 1 java
# The memory of an overview that stays open for an hour.
soak-console: packages ; ./scripts/run console_soak

## Benchmarks

# The figures of docs/reference/benchmarks.md; Benchmarks/table PART measures one part of it.
bench-table: packages ; ./Benchmarks/table
# Clusters of real nodes: writes per run, start lag beside cron and Quartz, 5,000 runs in one second.
bench-race: packages ; ./Benchmarks/run/race bench
# The node that goes first dies, just before and just after a thousand runs are due.
bench-takeover: packages ; ./Benchmarks/run/race takeover
# A task that prints a gigabyte beside a bare pipe; 5,000 short runs a minute for ten minutes.
bench-runs: packages ; ./Benchmarks/run/race runs
# Claims beside the bare store, in the same run.
bench-store: packages ; ./Benchmarks/store/race bench sqlite postgres etcd
# How late runs are on PostgreSQL while a dump holds its snapshot.
bench-dump: packages ; ./scripts/run long_dump
# A million jobs, ten million kept runs and two hundred nodes, each beside a tenth of that.
bench-growth: packages ; ./scripts/run growth && ./Benchmarks/run/race growth
# Ten million jobs in the scheduler's index, beside sorting as many numbers; and a node with a million.
bench-scheduler: packages ; ./Benchmarks/scheduler/bench
# A schedule's next fire, beside other people's evaluators.
bench-cron: packages ; ./Benchmarks/table cron
# Fifty of our members and fifty of serf's by turns; ROTA_GOSSIP_LONG=1 takes longer and repeats more.
bench-gossip: packages ; ./Benchmarks/gossip/race
# Gossip among a thousand simulated nodes.
bench-sim: ; swift build -c release --product simulate-gossip && .build/release/simulate-gossip bench 1000
# All jobs to a new member, an import to three, a watcher that comes back: beside bare loops, in the same run.
bench-list: packages ; ./Benchmarks/list/bench
# Ten jobs beside another tenant's 20,000 under a quota, on each store, while nodes are killed.
bench-tenants: packages ; ./scripts/run tenants
# A page of 100,000 jobs with a million runs, beside a bare server.
bench-api: packages ; ./scripts/run jobs_page
# rota status with 100,000 jobs and a million timers, beside the programs in ROTA_OTHER_BUILD=FOLDER.
bench-status: packages ; ./scripts/run status_figures
# How fast the console is, beside its goals.
bench-console: packages ; ./scripts/run console_figures && ./scripts/run job_page_figures
# Plain jobs beside 12 and 50 chains and beside none, with etcd and PostgreSQL 5 ms away.
bench-far-store: packages ; ./scripts/run far_store
# How soon SQL tasks begin, beside the programs in ROTA_OTHER_BUILD=FOLDER.
bench-sql: packages ; ./scripts/run sql_starts
# How soon a chain continues, and 10,000 shards beside as many jobs.
bench-chains: packages ; ./scripts/run chains_figures
# How soon an alert leaves, and a thousand failures while the sending nodes are killed, on each store.
bench-messages: packages ; ./scripts/run messages_figures
# Inputs that multiply, up to and beyond their limits, with members capped at 512 MB.
bench-limits: packages ; $(FULL) test_limits
# How soon a job starts in a worker, and how many offers a node makes in a second.
bench-workers: packages ; ./scripts/packages default-jdk-headless && ./scripts/run workers_figures
# Bursts beside PGQueuer, Quartz and bare loops, and the least that a run must cost; OPTIONS=--help lists the choices.
bench-throughput: packages ; ./Benchmarks/timers/prepare && ./scripts/run throughput $(OPTIONS)
# Timers beside Quartz and a bare table, and with millions waiting.
bench-timers: packages ; ./Benchmarks/timers/race
# Groups with a million timers, and the runs a second of each worker library.
bench-queues: packages ; ./scripts/packages default-jdk-headless && ./scripts/run queue_figures
# An outbox on PostgreSQL, MariaDB and SQLite: the delay until a handler, rows a second, and idle queries.
bench-outbox: packages ; ./scripts/run outbox_figures
