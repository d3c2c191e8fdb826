# shellcheck shell=bash
# For scripts that try a cluster, and print a line for each thing that must hold.
failed=0
fail() { echo "✕ $1"; shift; printf '    %s\n' "$@"; failed=$((failed + 1)); }
# check WORDS COMMAND...: whether the command succeeds.
check() {
    local words=$1 said
    shift
    if said=$("$@" 2>&1); then echo "✓ $words"; else fail "$words" "$said"; fi
}
# within SECONDS COMMAND...: waits until the command succeeds.
within() {
    local end=$((SECONDS + $1))
    shift
    until "$@" >/dev/null 2>&1; do
        [ $SECONDS -lt $end ] || { "$@"; return 1; }
        sleep 0.5
    done
}

# says PATTERN COMMAND...: whether the command prints that, however it ends.
says() {
    local said
    said=$("${@:2}" 2>&1)
    grep -qE -- "$1" <<<"$said" || { echo "$said"; return 1; }
}

alive() { [ "$(rota node list -o jsonl | grep -c '"state":"alive"')" = "$1" ] || { rota node list; return 1; }; }
# The state of a job's newest run, as in `succeeded`.
state() { rota run list --job "$1" -n 1 -o jsonl | sed -n 's/.*"state":"\([^"]*\)".*/\1/p'; }
is() { [ "$(state "$1")" = "$2" ] || { rota run list --job "$1"; return 1; }; }
log() { rota run logs "$1"; }
