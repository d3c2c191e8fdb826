# One example of each way to connect jobs: conditions, shards, pools, approvals and parameters.

- {name: extract, spec: {schedule: "0 2 * * *", shell: "echo ::set rows=1200"}}
- {name: rates, spec: {after: extract, shell: echo rates}}
- name: load
  spec:
    after: extract
    shell: {command: echo loading $ROWS, environment: {ROWS: "{{after.extract.rows}}"}}
- {name: report, spec: {after: [load, rates], shell: echo report}}
- {name: alarm, spec: {after: {load: failed}, shell: echo alarm}}
- {name: tidy, spec: {after: {report: ended}, shell: echo tidy}}

- {name: fetch, spec: {schedule: "@hourly", serial: true, overlap: queue, shell: echo fetch}}
- {name: convert, spec: {after: fetch, shell: echo convert}}

- {name: sync, spec: {schedule: "0 6 * * *", shell: {command: "[ -s /srv/in.csv ] || exit 75", skip: [75]}}}
- {name: pay, spec: {schedule: "0 9 * * *", after: sync, within: 3h, shell: echo pay}}

- {name: list, spec: {shell: "echo ::set count=3"}}
- {name: resize, spec: {after: list, shards: "{{after.list.count}}", shell: echo shard $ROTA_SHARD}}
- {name: warm, spec: {after: resize, shards: nodes, shell: echo $ROTA_NODE}}

- {kind: pool, name: db, spec: {limit: 3}}
- {name: vacuum, spec: {pool: db, shards: 8, shell: echo table $ROTA_SHARD}}
- {name: invoice, spec: {pool: db, priority: 10, shell: echo invoice}}

- {name: sign-off, spec: {approval: {deadline: 4h, otherwise: refuse}}}
- {name: release, spec: {after: sign-off, shell: echo release}}

- name: weather
  spec:
    parameters:
      city: {type: text, default: Kyoto}
      days: {type: integer, default: 1, min: 1, max: 7}
    schedule:
      - {cron: "0 7 * * 1", parameters: {days: 7}}
      - {cron: "0 7 * * *"}
    shell: printf 'In %s\n' "$city for $days"
