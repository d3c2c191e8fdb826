# shellcheck shell=bash
# What docs/operate/systemd.md promises of the units.

property() { systemctl show "$1" -p "$2" --value; }
has_restarted() { [ "$(property "$1" MainPID)" != "$2" ] && systemctl is-active "$1"; }
try() { rota -q job add "$@" && rota job run "$1" --wait >/dev/null 2>&1; }

status_and_sandbox() {
    check "the node has a status line" within 30 says 'running, 2 of 2 members alive' property rota-node StatusText
    local unit
    for unit in rota-master rota-node; do
        check "$unit is sandboxed" systemd-analyze security --threshold 20 $unit
    done
    systemd-analyze security --no-pager | grep '^rota' | sed 's/^/    /'
    check "nobody else may look at what jobs print" says 'Permission denied' runuser -u worker -- ls /var/lib/rota
}

cgroups() {
    check "a shell task runs" try hello --shell 'cat /proc/self/cgroup; id -un; grep ^Cap /proc/self/status; cat /etc/rota/cluster.key; echo hi >/dev/stderr'
    check "it has a cgroup of its own" says 'rota-runner.service/rota-.*/01' log hello
    check "it runs as rota-task" says '^rota-task$' log hello
    check "without the runner's capabilities" says 'CapPrm:\s0{16}' log hello
    check "and cannot read the cluster's key" says 'cluster.key: Permission denied' log hello
    try boss --user root --shell 'head -n 1 /etc/shadow'
    check "a task is refused a user that the host has not allowed" says 'does not allow' rota run list --job boss -o yaml
    echo "user root worker" >>/etc/rota/host.rule
    check "and gets the user once it has" rota job run boss --wait
    try hungry --limit memory=64MiB --shell 'for i in 1 2 3 4; do dd if=/dev/zero bs=30M count=1 | sleep 60 & done; wait'
    check "four processes of 30 MiB are ended by a run's limit of 64" says 'memory limit of 64MB' rota run list --job hungry -o jsonl
    try cpu --shell 'while :; do :; done' --limit cpu=2s
    check "a limit on processor time ends a task, and says so" says 'limit of 2s of CPU' rota run list --job cpu -o jsonl
    try daemon --shell 'setsid sleep 500 & echo up'
    check "a daemon that a task left behind is gone" eval "! pgrep -f 'sleep 500'"
}

runs_are() { [ "$(rota run list --job twenty --state "$1" -n 100 -o name | wc -l)" = 20 ]; }

upgrade_under_load() {
    local node runner
    # The tasks wait for a lock, which costs an emulated processor nothing.
    exec 8>/var/tmp/gate && flock 8
    rota -q job add twenty --overlap allow:20 --shell 'echo $ROTA_RUN_ID >>/var/tmp/started; echo before; flock -s 0 </var/tmp/gate; echo after; exit 7'
    for _ in {1..20}; do rota -q job run twenty >/dev/null; done
    check "20 tasks run" within 120 runs_are running
    node=$(property rota-node MainPID) runner=$(property rota-runner MainPID)
    systemctl kill --signal=KILL rota-node
    check "a node that is killed is started again" within 120 has_restarted rota-node "$node"
    node=$(property rota-node MainPID)
    check "the packages are upgraded, without a question" dpkg -i next/*.deb
    check "which restarts the node" has_restarted rota-node "$node"
    check "node and master restart in either order" eval 'for unit in node master master node; do systemctl restart rota-$unit || exit; done'
    check "the runner is the same" [ "$(property rota-runner MainPID)" = "$runner" ]
    check "and rota doctor says that it waits" says 'WARN +runner' rota doctor --local
    flock -u 8
    within 120 runs_are failed
    check "20 exit codes" says '^20$' eval "rota run list --job twenty -n 100 -o jsonl | grep -c '\"value\":7'"
    check "none doubled" says '^20 20$' eval 'echo $(wc -l </var/tmp/started) $(sort -u /var/tmp/started | wc -l)'
    check "with all their output" says '^before after$' eval 'log twenty | xargs'
    check "then the runner is renewed by itself" within 60 has_restarted rota-runner "$runner"
    check "and tasks run" rota job run hello --wait
}

runner_deaths() {
    local runner
    rota -q job add steady --shell 'sleep 12'
    rota -q job run steady && within 60 pgrep -f 'sleep 12'
    systemctl restart rota-runner
    check "a restart of the runner lets a run finish" within 60 is steady succeeded
    rota -q job run steady && within 60 pgrep -f 'sleep 12'
    runner=$(property rota-runner MainPID)
    kill -KILL "$runner"
    check "a runner that is killed is started again" within 120 has_restarted rota-runner "$runner"
    check "its run is lost, not running for ever" within 120 is steady lost
    check "tasks run after that, too" rota job run hello --wait
}

watchdog() {
    local node
    node=$(property rota-node MainPID)
    kill -STOP "$node"
    check "the watchdog restarts a node that hangs" within 200 has_restarted rota-node "$node"
    within 120 alive 2
}

stopping() {
    rota -q job add stubborn --shell 'trap "" TERM; while :; do sleep 1; done'
    rota -q job run stubborn && within 90 pgrep -f 'trap'
    rota -q job run steady && within 60 pgrep -f 'sleep 12'
    systemctl stop rota-node
    check "systemctl stop lets a run finish" is steady succeeded
    check "ends one that ignores TERM" eval "! pgrep -f 'trap'"
    check "and leaves the unit inactive" says '^inactive' property rota-node ActiveState
}

wrong_setting() {
    echo 'slot = 4' >>/etc/rota/node.conf
    check "a wrong setting is named with its line" says "node.conf:$(wc -l </etc/rota/node.conf): .*slots" rota doctor --local
    sed -i '$d' /etc/rota/node.conf
}

late_network() {
    check "a node without a network does not give up" within 200 eval '[ "$(property rota-node NRestarts)" -gt 5 ]'
    connect
    check "node and master are there once the network is" within 180 alive 2
}

# The one unit that people wrote by hand for release 0.1.0, with its flags.
former_unit() {
    local common=(--store sqlite:///var/tmp/former.db --cluster-key-file /etc/rota/cluster.key)
    local -x ROTA_URL=http://127.0.0.1:9470 ROTA_TOKEN
    ROTA_TOKEN=$(rota-master token create "${common[@]:0:2}" --name admin --role admin --tenant '*')
    systemd-run -q -u former-master rota-master serve --name m1 --data /var/tmp/m1 --listen 127.0.0.1:9470 "${common[@]}"
    systemd-run -q -u former-node -p Restart=always -p KillMode=process -p Delegate=yes \
        rota-node --name n1 --data /var/tmp/n1 --session-term 30s "${common[@]}"
    within 120 alive 2
    rota -q job add steady --shell 'sleep 12; cat /proc/self/cgroup'
    rota -q job run steady && within 60 pgrep -f 'sleep 12'
    systemctl kill --signal=KILL --kill-whom=main former-node
    check "under a unit of one's own, a run outlives its node" within 120 is steady succeeded
    check "in a cgroup of its own" says 'former-node.service/rota-n1-.*/01' log steady
    check "and further runs start" rota job run steady --wait
    systemctl stop former-node former-master
}
