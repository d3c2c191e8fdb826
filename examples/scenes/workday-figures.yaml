# On workdays the figures go to a chat, once the sync has succeeded.
- kind: calendar
  name: workdays
  spec: {weekdays: [mon, tue, wed, thu, fri]}
- name: sync
  spec: {schedule: "30 8 * * *", time_zone: Asia/Shanghai, calendar: {only: workdays}, shell: /opt/sync/run}
- kind: template
  name: figures
  spec:
    title: "Holdings of {{rows}} funds"
    languages:
      zh: {title: "{{rows}} 只基金的持仓"}
- name: figures
  spec:
    after: sync
    sql: {connection: "DSN=shop", statement: "SELECT fund, sum(value) AS value FROM holdings GROUP BY fund ORDER BY fund"}
    message: {channel: sales, template: figures}
