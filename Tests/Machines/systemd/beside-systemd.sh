# shellcheck shell=bash
# The same units under systemd and, imported, under Rota.

unit_folder=/etc/systemd/system

# service NAME: a timer, and a service with the lines of standard input.
service() {
    printf '[Timer]\nOnCalendar=2099-01-01\n[Install]\nWantedBy=timers.target\n' >"$unit_folder/try-$1.timer"
    { printf '[Service]\nType=oneshot\n' && cat; } >"$unit_folder/try-$1.service"
}
drop_in() { mkdir -p "$(dirname "$1")" && { echo '[Service]' && cat; } >"$1"; }

write_units() {
    # Without what each sets of its own, which docs/reference/details/imports.md lists.
    install /dev/stdin /usr/local/bin/show <<'SCRIPT'
#!/bin/bash
own='ROTA_\w+|TRACEPARENT|INVOCATION_ID|JOURNAL_STREAM|SYSTEMD_EXEC_PID|TRIGGER_\w+|SERVICE_RESULT|EXIT_\w+|LANG|SHELL|SHLVL|OLDPWD|_'
[ "$(id -u)" -ne 0 ] || own+='|HOME|USER|LOGNAME'
{ id; pwd; umask; nice; printf '[%s]\n' "$@"; env -0 | grep -zvE "^($own)=" | sort -z | tr '\0' '\n'; } >>/srv/shown
SCRIPT
    cat >/etc/default/try-a <<'TEXT'
OPTS=--keep 7 "two words" * a\\ b
WORD=ab$cd `id`
# NOTE=1
  SPACED = x y\
z
DOUBLE="a \"b\" \$ \n" 'and
more\'
export NOT=1
APOSTROPHE=it's # 数据
TEXT
    printf 'WORD=later \r\nEMPTY=\r\n' >/etc/default/try-b
    service root <<<'ExecStart=/usr/local/bin/show plain'
    service user <<<$'User=worker\nWorkingDirectory=~\nUMask=0027\nNice=7\nExecStart=show ${HOME} $USER %h'
    service folder <<<$'WorkingDirectory=-/nowhere\nExecStart=show'
    service dropped <<<$'Environment=GONE=1\nExecStart=show --all'
    drop_in $unit_folder/try-dropped.service.d/b.conf <<<$'User=worker\nEnvironment=\nExecStart=\nExecStart=show --dry-run'
    drop_in /usr/lib/systemd/system/try-dropped.service.d/b.conf <<<'Environment=HIDDEN=1'
    drop_in /run/systemd/system/try-.service.d/c.conf <<<'Environment=FAMILY=%p'
    service dump@ <<<'ExecStart=show %i %I %f %n %N %P %j %t 100%% 5%'
    drop_in $unit_folder/try-dump@shop.service.d/a.conf <<<'WorkingDirectory=%S'
    service escapes <<'UNIT'
ExecStart=show c\x20d 'x\ty' \101\u00e4\s \d "" a"b c"d a;b `id` * ~ \; ';' >out "a \
# a comment
   b"
UNIT
    service variables <<'UNIT'
Environment="A='a b' *" B=x\ty "C=$A"
ExecStart=show $A ${A} x$A $NONE ${NONE} $A/x $$A $${A} ${A:-x} ${C} $
UNIT
    service file <<<$'User=worker\nEnvironment=WORD=unit\nEnvironmentFile=/etc/default/try-a\nExecStart=show $OPTS ${WORD} $APOSTROPHE'
    service files <<<$'EnvironmentFile=/etc/default/try-*\nEnvironmentFile=-/nowhere\nExecStart=show ${WORD} $EMPTY'
    service steps <<'UNIT'
ExecStop=show stop
ExecStartPost=show post
ExecStart=show first ; sh -c 'exit 65' ; show second
ExecStartPre=+show pre
ExecCondition=show condition
SuccessExitStatus=DATAERR
UNIT
    service prefixes <<'UNIT'
ExecStart=-false
ExecStart=:show $HOME ${HOME} $$
ExecStart=@/bin/sh named -c 'show $0'
ExecStart=false ; show never
UNIT
    service unmet <<<$'ExecCondition=show asked ; false\nExecStart=show never'
}

# shown COMMAND...: what `show` has printed meanwhile.
shown() { install -m 666 /dev/null /srv/shown && { "$@" >/dev/null 2>&1; cat /srv/shown; }; }

agree() {
    shown systemctl start "$1.service" >by-systemd
    shown rota job run "$2" --wait >by-rota
    test -s by-systemd && diff by-systemd by-rota
}

beside_systemd() {
    write_units
    systemctl -q enable try-root.timer try-dump@shop.timer 'try-dump@15-a\x2db.timer'
    cp /etc/rota/host.rule host.rule.before
    echo 'user root worker' >>/etc/rota/host.rule
    check "the units are imported without a change" says '13 jobs to import, 0 refused; no changes' rota job import systemd $unit_folder
    check "those that are not enabled are paused" eval "[ \$(rota job list | grep -c '^try-.*paused') = 10 ]"
    local name
    for name in root user folder dropped dump@shop escapes variables file files steps prefixes unmet; do
        check "systemd and Rota give a command the same: $name" agree "try-$name" "try-${name/@/-}"
    done
    check "also an instance with escapes" agree 'try-dump@15-a\x2db' try-dump-15-a-b
    check "and they end alike" eval 'is try-steps succeeded && is try-prefixes failed && is try-unmet skipped'
    rota -q job rm 'try-*' --yes
    cp host.rule.before /etc/rota/host.rule
    debians_timers
}

# debian-timers.txt is the plan as it was compared with the units, line by line.
debians_timers() {
    systemctl -q enable pg_{dump,basebackup,compresswal}@15-main.timer
    rota job import systemd /lib/systemd/system --plan >timers.plan 2>/dev/null
    check "each of Debian's own timers is right, or its plan says how it differs" diff debian-timers.txt timers.plan
    systemctl -q disable pg_{dump,basebackup,compresswal}@15-main.timer
}
