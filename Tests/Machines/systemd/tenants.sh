# shellcheck shell=bash
# What docs/operate/security.md promises of a host for teams that do not trust each other.

secrets=/etc/rota/secrets

# As that page says it, with a secret, a client certificate and a database for each tenant.
make_tenant() {
    local tenant=$1 own=$secrets/$1
    rota-node tenant add "$tenant"
    echo "word-of-$tenant" >"$own/word"
    echo http://127.0.0.1:8470/ >"$own/url"
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$tenant" -addext subjectAltName=IP:127.0.0.1 \
        -keyout "$own/key" -out "/srv/$tenant.pem" 2>/dev/null
    chmod 640 "$own"/*
}

# attempt TENANT SPEC: runs a job, and prints its log and how it has ended.
attempt() {
    rota -q --tenant "$1" apply --yes -f - >/dev/null <<<"{name: attempt, spec: {$2}}" || return
    rota --tenant "$1" job run attempt --wait >/dev/null 2>&1
    rota --tenant "$1" run logs attempt 2>&1
    rota --tenant "$1" run list --job attempt -n 1 -o jsonl
}
succeeds() { says '"state":"succeeded"' attempt "$@"; }
# refused PATTERN TENANT SPEC
refused() {
    local said
    said=$(attempt "$2" "$3")
    says "$1" echo "$said" && says '"state":"failed"' echo "$said"
}
sqlite() { echo "sql: {connection: 'Driver=SQLite3;Database=$1', statement: '$2'}"; }
https() { echo "http: {url: 'https://127.0.0.1:8443/', tls: {authorities: /srv/shop.pem, certificate: /srv/$1.pem, key: $2}}"; }

by_shell() {
    local me=$1 other=$2 file
    check "$me: a shell task runs as its user, with its secret" \
        succeeds "$me" "secrets: {W: 'file:$secrets/$me/word'}, shell: 'test \$(id -un).\$W = team-$me.word-of-$me'"
    for file in "$secrets/$other/word" /etc/rota/{cluster.key,store.url} /var/lib/rota/node/list.db; do
        check "$me: it cannot open $file" refused 'Permission denied' "$me" "shell: 'cat $file'"
    done
    for file in "$secrets/$other/word" /etc/rota/cluster.key; do
        check "$me: nor have $file as a secret" refused 'is not below' "$me" "secrets: {W: 'file:$file'}, shell: 'echo \$W | rev'"
    done
    check "$me: nor become the other's user" refused 'does not allow' "$me" "shell: {command: id, user: team-$other}"
}

no_run_folder() { ! find /var/lib/rota-runs -mindepth 1 | grep .; }

by_script() {
    local me=$1 other=$2 folder
    local brings='shell: {files: {lib/tool: "#!/bin/sh\nid -un"}, script: "#!/bin/sh -e\npwd; mktemp; lib/tool'
    check "$me: a script runs what it brings, as its user" says "^team-$me\$" attempt "$me" "$brings\"}"
    rota -q --tenant "$me" apply --yes -f - >/dev/null <<<"{name: holding, spec: {$brings; sleep 300\"}}}"
    rota -q --tenant "$me" job run holding
    within 60 says "^team-$me\$" rota --tenant "$me" run logs holding
    folder=$(rota --tenant "$me" run logs holding 2>/dev/null | head -n 1)
    check "$me: in a folder below /var/lib/rota-runs" test -f "$folder/lib/tool" -a -z "${folder##/var/lib/rota-runs/*}"
    check "$me: which $other cannot read" refused 'Permission denied' "$other" "shell: 'cat $folder/lib/tool'"
    rota -q --tenant "$me" kill --yes "$(rota --tenant "$me" run list --job holding -n 1 -o name | cut -d / -f 2)"
    check "$me: and which goes with the run" within 60 no_run_folder
}

by_sql() {
    local me=$1 other=$2 file
    local store="sql: {connection: 'Driver=PostgreSQL Unicode;Server=/run/postgresql;Database=rota;Uid=rota', statement: 'SELECT 1'}"
    check "$me: an SQL task reads its own database" succeeds "$me" "$(sqlite "/var/lib/team-$me/own.db" 'SELECT * FROM t')"
    for file in "/var/lib/team-$other/own.db" /var/lib/rota/node/list.db; do
        check "$me: and not $file" refused connecting "$me" "$(sqlite "$file" 'SELECT * FROM sqlite_master')"
    done
    check "$me: the store's server does not take it for Rota" refused 'Peer authentication failed' "$me" "$store"
}

by_http() {
    local me=$1 other=$2 file
    check "$me: an HTTP task shows its certificate" succeeds "$me" "$(https "$me" "$secrets/$me/key")"
    for file in "$secrets/$other/key" /etc/rota/cluster.key; do
        check "$me: and cannot have $file as its key" refused 'tls.key: .* is not below' "$me" "$(https "$other" "$file")"
    done
}

by_mail() {
    local me=$1 other=$2 file spool=/var/tmp/mail.team-$1
    rota -q --tenant "$me" apply --yes -f - >/dev/null <<<"{kind: channel, name: mail, spec: {type: sendmail}}"
    rota -q --tenant "$me" message send mail hello --to root >/dev/null
    check "$me: the mailer runs as its user" within 60 grep -q hello "$spool"
    check "$me: and opens neither secrets, key nor store" says '^4$' grep -c 'Permission denied' "$spool"
    for file in "$secrets/$other/url" /etc/rota/store.url; do
        rota -q --tenant "$me" apply --yes -f - >/dev/null <<<"{kind: channel, name: hook, spec: {type: webhook, url: 'file:$file'}}"
        check "$me: a channel cannot have $file" says 'is not below' rota --tenant "$me" channel test hook
    done
}

tenants_apart() {
    local tenant way
    for tenant in shop bank; do make_tenant $tenant; done
    cat /srv/{shop,bank}.pem >/srv/clients.pem
    systemd-run -q -u partner openssl s_server -accept 127.0.0.1:8443 -www -cert /srv/shop.pem -key $secrets/shop/key \
        -CAfile /srv/clients.pem -Verify 1 -verify_return_error
    cat >/usr/sbin/sendmail <<SCRIPT
#!/bin/sh
{ head -qc 9 $secrets/shop/word $secrets/bank/word /etc/rota/cluster.key /etc/rota/store.url; cat; } >/var/tmp/mail.\$(id -un) 2>&1
SCRIPT
    chmod +x /usr/sbin/sendmail
    for tenant in shop bank; do
        check "$tenant: an SQL task makes a database" succeeds $tenant "$(sqlite /var/lib/team-$tenant/own.db 'CREATE TABLE t (a)')"
    done
    for way in shell script sql http mail; do
        by_$way shop bank
        by_$way bank shop
    done
    check "a tenant without lines of its own gets no secret of theirs" \
        refused 'keeps for another tenant' default "secrets: {W: 'file:$secrets/shop/word'}, shell: 'true'"
    systemctl stop partner
    rm /usr/sbin/sendmail
}
