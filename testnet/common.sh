# Shared by the testnet's commands: where things are, who is alive, how one is started and ended.
# A cluster's folder holds one folder per member, with its data, log, pid and command line.

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=testnet/process.sh
. "$root/testnet/process.sh"
default_dir=${ROTA_TESTNET:-$root/.testnet}
dir=$default_dir
# The build that the tests use too. ROTA_PROGRAMS=FOLDER takes programs that are built already, such as the release in bin.
programs=${ROTA_PROGRAMS:-.build/debug}
[[ $programs == /* ]] || programs=$root/$programs

fail() {
    echo "✕ $1" >&2
    shift
    for line in "$@"; do echo "  $line" >&2; done
    exit 1
}

absolute() {
    realpath --canonicalize-missing --no-symlinks -- "$1"
}

# Reads the command line of a script that takes --dir and at most one member; the first argument is its help. Sets $dir and $member.
read_arguments() {
    local help=$1
    shift
    member=
    while [ $# -gt 0 ]; do
        case $1 in
            -h | --help) echo "$help" && exit 0 ;;
            --dir) dir=$(absolute "${2:-.testnet}") && { shift 2 || shift; } ;;
            *)
                [[ $1 != -* && -z $member ]] || { printf 'Unexpected argument: %s\n%s\n' "$1" "$help" >&2 && exit 2; }
                member=$1 && shift
                ;;
        esac
    done
}

# A path as the user can type it in the current folder.
typed_path() {
    printf %q "${1/#"$PWD/"/}"
}

# One of these scripts with its arguments, as the user can type it for this testnet.
hint() {
    local script=testnet/$1
    shift
    [ "$dir" = "$default_dir" ] || set -- --dir "$(typed_path "$dir")" "$@"
    echo "$(typed_path "$root/$script" | sed 's,^[^/]*$,./&,')" "$@"
}

# sqlite, postgres or etcd; nothing if there is no testnet yet.
store_kind() {
    cat "$dir/store.kind" 2>/dev/null || { [ ! -e "$dir/store.db" ] || echo sqlite; }
}

# Starts the store's server, if it has one and that does not run; prints the store's URL.
start_store() {
    case $(store_kind) in
        sqlite) echo "sqlite://$dir/store.db" ;;
        *)
            local url
            # In its own session, so that Ctrl-C cannot leave a server half started.
            url=$(setsid --wait env --default-signal "$root/testnet/$(store_kind)" start "$dir/store") || return
            if [ -n "$(store_delay)" ]; then start_relay "$url"; else echo "$url"; fi
            ;;
    esac
}

# Passes status, stop or remove to the script of the store's server. For SQLite it does nothing, and succeeds.
store_server() {
    case $(store_kind) in
        postgres | etcd) "$root/testnet/$(store_kind)" "$1" "$dir/store" >/dev/null ;;
    esac
}

# What the relay before the store adds to a round trip, as in 5ms; nothing without a relay.
store_delay() {
    cat "$dir/relay/delay" 2>/dev/null || true
}

relay_pid() {
    local pid
    pid=$(cat "$dir/relay/pid" 2>/dev/null) && grep -qsF testnet/relay "/proc/$pid/cmdline" && echo "$pid"
}

# Starts the relay before the store at a URL, unless it runs; prints the URL that leads through it.
start_relay() {
    local port delay deadline=$((SECONDS + 20))
    port=$(cat "$dir/relay/port")
    delay=$(store_delay)
    [[ $1 =~ 127\.0\.0\.1:([0-9]+) ]] || fail "The store is not on loopback, so the relay cannot stand before it."
    if ! relay_pid >/dev/null; then
        setsid env --default-signal "$root/testnet/relay" "$port" "${BASH_REMATCH[1]}" "${delay%ms}" >>"$dir/relay/log" 2>&1 </dev/null 7>&- 8>&- &
        echo $! >"$dir/relay/pid"
    fi
    until (exec 9<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do
        [ $SECONDS -lt $deadline ] || fail "The relay does not listen on port $port; its log is $dir/relay/log."
        sleep 0.05
    done
    echo "${1/${BASH_REMATCH[0]}/127.0.0.1:$port}"
}

end_relay() {
    local pid
    pid=$(relay_pid) || return 0
    kill "$pid"
    while relay_pid >/dev/null; do sleep 0.02; done
}

# The store's server as host:port.
store_address() {
    sed -E 's,^[a-z]+://([^@/]*@)?([^/]*).*,\2,' "$dir/store.url"
}

# The same, with how far away it is.
store_place() {
    local delay
    delay=$(store_delay)
    echo "$(store_address)${delay:+ ($delay away)}"
}

# Whether a command is about the store's server.
is_store() {
    [ "${1:-}" = store ] || return 1
    case $(store_kind) in
        postgres | etcd) return 0 ;;
        *) fail "The store of this testnet is a file; there is nothing to kill or start." ;;
    esac
}

members() {
    local command
    for command in "$dir"/*/command; do
        [ -e "$command" ] && basename "$(dirname "$command")"
    done
    return 0
}

# Whether a process is the member: its command line names the member's folder. A zombie has none.
is_member() {
    { tr '\0' ' ' <"/proc/$2/cmdline"; } 2>/dev/null | grep -qF -- "--data $dir/$1 "
}

# The pid of a member, if that process is really the one we started.
pid_of() {
    local pid
    pid=$(cat "$dir/$1/pid" 2>/dev/null) || return 1
    [ -n "$pid" ] && is_member "$1" "$pid" || return 1
    echo "$pid"
}

# The pids of all processes that are the member, also of one whose pid nobody has written down. A
# node's runner names the same folder; it is no member.
all_pids_of() {
    local file pid
    for file in $(grep -lsF -- "$dir/$1" /proc/[0-9]*/cmdline); do
        pid=${file#/proc/}
        pid=${pid%/cmdline}
        is_member "$1" "$pid" && ! { tr '\0' ' ' <"$file"; } 2>/dev/null | grep -q '^rota-node runner ' && echo "$pid"
    done
    return 0
}

is_stopped() {
    grep -q '^State:[[:space:]]*T' "/proc/$1/status" 2>/dev/null
}

needs_member() {
    [ -n "$(members)" ] || fail "There is no testnet in $dir." "Start one: $(hint up)"
    [ $# -ge 1 ] && [ -n "$1" ] || fail "Which member?" "One of: $(members | tr '\n' ' ')"
    [ -e "$dir/$1/command" ] || fail "There is no member $1 in $dir." "One of: $(members | tr '\n' ' ')"
}

# GET of a path from a port on loopback; prints the status code. Needs no curl.
http_status() {
    local line
    exec 9<>"/dev/tcp/127.0.0.1/$1" || return 1
    printf 'GET %s HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n' "$2" >&9
    read -r -t 5 line <&9 || true
    exec 9<&- 9>&-
    echo "$line" | cut -d ' ' -f 2
} 2>/dev/null

is_taken() {
    (exec 9<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null || grep -q ":$(printf '%04X' "$1") " /proc/net/udp
}

# Starts a member from its recorded command line, and returns once its process can be told by it.
#
# Between fork and exec a process has the command line of this script. Whoever looked then took the
# member for dead, and it went on running unseen.
launch() {
    local name=$1
    pid_of "$name" >/dev/null && return 0
    (
        cd "$dir/$name"
        (umask 077 && : >>log)
        # shellcheck disable=SC2046
        readarray -d '' words <command
        ROTA_MANUAL_FOLDER=${ROTA_MANUAL_FOLDER:-$root/.build/manual} setsid "${words[@]}" >>log 2>&1 </dev/null 7>&- 8>&- &
        echo $! >pid
        until pid_of "$name" >/dev/null || ! kill -0 $! 2>/dev/null; do sleep 0.01; done
    )
}

# Waits until a member answers that it is ready.
await_ready() {
    local name=$1 port deadline=$((SECONDS + ${2:-20}))
    port=$(cat "$dir/$name/port")
    while [ $SECONDS -lt $deadline ]; do
        [ "$(http_status "$port" /readyz)" = 200 ] && return 0
        pid_of "$name" >/dev/null || return 1
        sleep 0.1
    done
    return 1
}

# Says why a member did not become ready, and exits.
fail_to_start() {
    local first port
    first=$(cat "$dir/$1/port")
    for port in "$first" $((first + 1000)); do
        pid_of "$1" >/dev/null || ! is_taken "$port" ||
            fail "Another program uses port $port, which belongs to $1." \
                "Stop that program, or remove this testnet so that the next one takes free ports: $(hint down --clean)"
    done
    tail -n 8 "$dir/$1/log" >&2
    fail "$1 did not become ready; its log is $dir/$1/log."
}

# Ends members: TERM, and KILL for those that have not gone.
end_members() {
    local name pid deadline ended=()
    for name in "$@"; do
        for pid in $(all_pids_of "$name"); do
            ended+=("$pid")
            kill -CONT "$pid" 2>/dev/null || true
            kill -TERM "$pid" 2>/dev/null || true
        done
    done
    deadline=$((SECONDS + 20))
    for name in "$@"; do
        while pid=$(all_pids_of "$name") && [ -n "$pid" ]; do
            # shellcheck disable=SC2086
            if [ $SECONDS -ge $deadline ]; then kill -KILL $pid 2>/dev/null || true; fi
            sleep 0.05
        done
        rm -f "$dir/$name/pid"
    done
    for pid in "${ended[@]}"; do
        while is_alive "$pid"; do sleep 0.02; done
    done
}

# Ends what runs the tasks of nodes that were killed; a node that is stopped ends its own.
end_runners() {
    local file pid
    for file in "$dir"/*/runner/pid; do
        pid=$(cat "$file" 2>/dev/null) || continue
        if { tr '\0' ' ' <"/proc/$pid/cmdline"; } 2>/dev/null | grep -q '^rota-node runner '; then
            kill -TERM "$pid" 2>/dev/null || true
        fi
    done
}
