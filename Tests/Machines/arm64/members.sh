# shellcheck shell=bash
# Starts members in the current folder, which holds store.url and cluster.key.
# shellcheck source=../checking.sh
. "$(dirname "${BASH_SOURCE[0]}")/../checking.sh"
declare -A pids
# Emulated processors are so slow that a session needs more time.
session_term=30s

# member NAME ADDRESS PORT COMMAND...: serves HTTP on the port, and gossips 100 above it.
member() {
    "${@:4}" --name "$1" --data "$PWD/$1" --listen "$2:$3" --gossip "$2:$(($3 + 100))" \
        --store-file "$PWD/store.url" --cluster-key-file "$PWD/cluster.key" >>"$1.log" 2>&1 &
    pids[$1]=$!
}
master() { member "$1" "$2" "$3" rota-master serve "${@:4}"; }
node() { member "$1" "$2" "$3" rota-node --session-term "$session_term" --grace 5s "${@:4}"; }

# found_cluster URL: makes the store, the key, and a token for `rota`.
found_cluster() {
    umask 077
    echo "$1" >store.url
    rota-master key generate >cluster.key
    rota-master token create --store-file store.url --name admin --role admin --tenant '*' >token
    export ROTA_TOKEN_FILE=$PWD/token ROTA_TENANT=default
}

# stop NAME...: checks that these members stop in good order.
stop() {
    local name
    for name; do
        kill "${pids[$name]}"
        wait "${pids[$name]}" || fail "$name stops with the status 0" "It was $?."
    done
}

# holds FILE TEXT: whether the file has exactly this text.
holds() { [ "$(cat "$1")" = "$2" ] || { cat "$1"; return 1; }; }
# has_lines COUNT PATTERN FILE: whether at least so many lines match.
has_lines() { [ "$(grep -cE -- "$2" "$3")" -ge "$1" ] || { cat "$3"; return 1; }; }
# has_no_double FILE: whether all lines differ in their first word.
has_no_double() { [ -s "$1" ] && ! cut -d ' ' -f 1 "$1" | sort | uniq -d | grep ''; }

finish() {
    [ "$failed" = 0 ] || tail -n 20 ./*.log
    exit "$((failed > 0))"
}
