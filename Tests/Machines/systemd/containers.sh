# shellcheck shell=bash
# Container tasks under the packaged units, set up as docs/jobs/containers.md says.

task_podman() { (cd / && sudo -H -u rota-task podman --log-level=error --cgroup-manager=cgroupfs "$@"); }
no_container() { local listed; listed=$(task_podman ps --all --quiet) && [ -z "$listed" ] && ! pgrep -fx 'sleep 987'; }
box() { rota -q job add "$1" --image localhost/box:1 --pull never --shell "${@:2}"; }
begin() { rota -q job run "$1" && within 90 is "$1" running && within 120 says ready log "$1"; }

make_box() {
    mkdir -p box/bin && cp /bin/busybox box/bin
    for name in sh sleep tail ip; do ln -s busybox "box/bin/$name"; done
    tar -C box -c . | task_podman import - localhost/box:1 && task_podman system migrate
}

kill_containers() {
    for _ in $(seq "$1"); do
        begin deaf && rota kill deaf --wait --yes --grace 1s && no_container || return
    done
}

containers() {
    echo 'image localhost/box' >>/etc/rota/host.rule
    check "rota doctor says how the task user gets its ids" eval "rota doctor | grep -o 'usermod .* rota-task' | head -n 1 | sh -x"
    check "an image is made" make_box
    box wired 'ip address'
    box greedy 'tail /dev/zero' --limit memory=32MiB
    box deaf "trap '' TERM; echo ready; sleep 987" --network none
    box slow 'echo ready; sleep 15; exit 9' --network none
    check "a container has a network of its own" says tap0 rota job run wired --follow
    check "and its limit of memory" says 'limit of 32' eval 'rota job run greedy --wait; rota run show greedy'
    check "twenty that ignore TERM are gone when their kill returns" kill_containers "${container_kills:-20}"
    check "a node is killed under a container" eval 'begin slow && systemctl kill --signal KILL rota-node'
    check "and finds its exit code" within 120 says 'exit 9' rota run list --job slow
    check "a runner is killed under a container" eval 'begin deaf && systemctl kill --kill-who main --signal KILL rota-runner'
    check "whose run is lost" within 120 is deaf lost
    check "podman works on" rota job run wired --wait
    check "and lists no container" within 60 no_container
}
