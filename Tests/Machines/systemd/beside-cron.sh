# shellcheck shell=bash
# The same crontab under Debian's cron and under Rota.

# Without what is known to differ, which docs/reference/details/imports.md lists with its reasons.
compared() {
    grep -v -e '^env ROTA_' -e '^env LANG=' -e '^env USER=' -e '^hard open files' \
        -e 'max locked memory' -e 'real-time non-blocking time' | sort
}

has_run_all() {
    local job
    for job in $(rota job list -o name | grep cron/); do rota run logs "$job" | grep '^job ' || return; done
}

# Cron mails what a job prints; here the mail goes into a file.
beside_cron() {
    install report /usr/local/bin
    mkdir -m 1777 -p /var/tmp/cron
    printf '#!/bin/sh\ncat >"$(mktemp /var/tmp/cron/XXXXXX)"\n' >/usr/sbin/sendmail
    chmod +x /usr/sbin/sendmail
    runuser -u worker -- crontab crontab
    systemctl start cron
    rota -q job import crontab crontab --user worker --prefix cron/ --yes >/dev/null
    within 150 eval "[ \$(grep -ls '^job ' /var/tmp/cron/* | wc -l) -ge 4 ]"
    runuser -u worker -- crontab -r
    # A minute may have begun between the two, so that only cron has run.
    check "Rota has run each line" within 150 has_run_all
    local name job
    for name in plain moved input behind; do
        sed '1,/^$/d' "$(grep -ls "^job $name" /var/tmp/cron/* | head -n 1)" | compared >"cron.$name"
        job=$(for job in $(rota job list -o name); do rota run logs "$job" 2>/dev/null | grep -q "^job $name" && echo "$job" && break; done)
        rota run logs "$job" | compared >"rota.$name"
        check "cron and Rota give a job the same: $name" diff "cron.$name" "rota.$name"
    done
    check "what a line left in the background goes on, as under cron" within 30 eval "[ \$(wc -l </var/tmp/late) -ge 2 ]"
    rota -q job rm 'cron/*' --yes
}
