# An error in the data warehouse rings a phone.
- name: warehouse/refresh
  spec:
    schedule: "0 4 * * *"
    sql: {connection: "DSN=shop", statement: REFRESH MATERIALIZED VIEW sales}
- kind: policy
  name: warehouse
  spec: {when: [failed, lost, not-started], jobs: "warehouse/*", channel: phone-cn, to: "13800138000"}
