# Every target is one line; what it runs can be typed by hand.
.PHONY: build test check lint tidy tsan release install deb images test-containers verify-api test-sso bench-tenants bench-api test-console bench-console soak-console pictures soak-chains bench-chains test-messages bench-messages test-workers soak-workers bench-workers soak test-upgrade soak-sleep soak-store bench bench-growth bench-store bench-gossip bench-list bench-race bench-takeover bench-runs soak-runner test-systemd bench-scheduler prove-cron verify-cron bench-cron sim sim-cluster bench-sim fuzz up down clean packages

packages: ; @./testnet/packages
build: packages ; swift build
test: packages ; ./testnet/test
lint: ; ./testnet/lint
tidy: ; swift test --filter TidyTests
# Modules that only compute start no thread, and would take most of the time.
tsan: packages ; TSAN_OPTIONS="suppressions=$(CURDIR)/testnet/tsan.supp" swift test --no-parallel --sanitize thread --build-path .build-tsan --skip '^(Cluster|ClusterSimulator|CronEval|CronJudge|Crontab|Gossip|Imports|Manifests|Scheduler|Tidy|Vocabulary|Workers)Tests'
release: packages ; ./testnet/build
# Into /usr/local, or PREFIX=FOLDER.
install: release ; ./packaging/install
# The three Debian packages, into dist/.
deb: ; ./packaging/deb
# Images of node, master and a PostgreSQL for the compose file, by podman.
images: deb ; ./packaging/containers/build
# The compose file: a container is killed, and all go down and up.
test-containers: images ; ./testnet/containers
# The API's description is valid, and real answers to thousands of made-up requests agree with it.
verify-api: packages ; ./testnet/trials/run verify_api
# Single sign-on with a real provider.
test-sso: packages ; ./testnet/trials/run sso
# Ten jobs beside another tenant's 20,000 under a quota, on each store, while nodes are killed.
bench-tenants: packages ; ./testnet/trials/run tenants
# A page of 100,000 jobs with a million runs, beside a bare server.
bench-api: packages ; ./testnet/trials/run jobs_page
# The console in Chromium: every view in all its looks, and journeys by keyboard.
test-console: packages ; ./testnet/trials/run console
bench-console: packages ; ./testnet/trials/run console_figures
# The memory of an overview that stays open for an hour.
soak-console: packages ; ./testnet/trials/run console_soak
pictures: packages ; ./testnet/trials/run console_pictures
# Ten minutes of a graph of twelve jobs on each store, while members and the store are killed.
soak-chains: packages ; ./testnet/trials/run chains_soak
bench-chains: packages ; ./testnet/trials/run chains_figures
# The scenes of examples/scenes, and hostile text through every channel, with servers on loopback.
test-messages: packages ; ./testnet/trials/run messages
# How soon an alert leaves, and a thousand failures while couriers are killed, on each store.
bench-messages: packages ; ./testnet/trials/run messages_figures
# Other people's clients at the compatible endpoints, and the README's worker in a package of its own.
test-workers: packages ; ./testnet/trials/run compat && ./testnet/trials/run worker_package
# A thousand kills of workers, nodes and runners, and a worker that is frozen past its lease.
soak-workers: packages ; ./testnet/trials/run workers_soak
bench-workers: packages ; ./testnet/trials/run workers_figures
check: packages lint build test tsan
# With ROTA_OTHER_BUILD=FOLDER the second node is of another build, as in a cluster that is half upgraded.
soak: packages ; ROTA_SOAK_SECONDS=$${ROTA_SOAK_SECONDS:-600} ./testnet/test --filter ClusterTests
# Members of the build in ROTA_OTHER_BUILD are updated to this one while tasks run.
test-upgrade: packages ; ./testnet/test --filter 'updated in the middle'
# All nodes sleep for ten minutes; every instant of every misfire policy has its verdict.
soak-sleep: packages ; ROTA_SLEEP_SECONDS=$${ROTA_SLEEP_SECONDS:-600} ./testnet/test --filter 'Verdicts/.*slept'
# Ten minutes of racing processes and of faults on each store; an account of every start, claim and instant.
soak-store: packages ; ./Benchmarks/store/race soak sqlite postgres etcd
# The table of Benchmarks/README.md; Benchmarks/table PART measures one part of it.
bench: packages ; ./Benchmarks/table
# A million jobs, ten million kept runs and two hundred nodes, each beside a tenth of that.
bench-growth: packages ; ./testnet/trials/run growth && ./Benchmarks/run/race growth
# Claims beside the bare store, in the same run.
bench-store: packages ; ./Benchmarks/store/race bench sqlite postgres etcd
# Fifty of our members and fifty of serf's by turns; ROTA_GOSSIP_LONG=1 takes longer and repeats more.
bench-gossip: packages ; ./Benchmarks/gossip/race
# A list to a new member, an import to three, a watcher that comes back: beside bare loops, in the same run.
bench-list: packages ; ./Benchmarks/list/bench
# Clusters of real nodes: writes per run, start lag beside cron and Quartz, 5,000 runs in one second.
bench-race: packages ; ./Benchmarks/run/race bench
# The node that goes first dies, just before and just after an instant with a thousand runs.
bench-takeover: packages ; ./Benchmarks/run/race takeover
# A task that prints a gigabyte beside a bare pipe; 5,000 short runs a minute for ten minutes.
bench-runs: packages ; ./Benchmarks/run/race runs
# The packages from install to purge, and a crontab beside Debian's cron, in an emulated machine with systemd.
test-systemd: deb ; ./testnet/systemd/test
# A thousand kills of a node under two hundred tasks.
soak-runner: packages ; ROTA_NODE_KILLS=$${ROTA_NODE_KILLS:-1000} ./testnet/test --filter 'node that is killed'
# Ten million jobs in the scheduler's index, beside sorting as many numbers; and a node with a million.
bench-scheduler: packages ; ./Benchmarks/scheduler/bench
# A million schedules against the slow reference; ROTA_CRON_CASES and ROTA_CRON_SEED choose others.
prove-cron: ; swift run -c release prove-cron
# The same, and then the judges in Go, Java and Python.
verify-cron: packages prove-cron ; ./Benchmarks/cron/prepare && swift build -c release --product cron-judge && .build/release/cron-judge verify
bench-cron: packages ; ./Benchmarks/cron/prepare && swift build -c release --product cron-judge && .build/release/cron-judge bench
# Ten thousand small clusters under troubles drawn by their seeds, and a thousand nodes at once.
sim: ; swift build -c release --product simulate-gossip && .build/release/simulate-gossip --seeds $${ROTA_SIM_SEEDS:-10000} && .build/release/simulate-gossip bench 1000
# Thousands of whole clusters, scheduler, sessions, runs and store, and then mistakes made on purpose.
sim-cluster: ; swift build -c release --product simulate-cluster && .build/release/simulate-cluster --seeds $${ROTA_SIM_SEEDS:-2000} && .build/release/simulate-cluster mutants
bench-sim: ; swift build -c release --product simulate-gossip && .build/release/simulate-gossip bench 1000
fuzz: ; ./Fuzzing/run $${ROTA_FUZZ_SECONDS:-60}
up: ; ./testnet/up
down: ; ./testnet/down
clean: ; rm -rf .build .build-tsan .build-fuzz bin dist
