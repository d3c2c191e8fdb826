# The batch is not done in time: one person after the other is called, until one acknowledges.
- name: batch
  spec: {schedule: "0 1 * * *", shell: /opt/batch/run}
- kind: policy
  name: batch
  spec:
    when: [too-long, late, failed]
    jobs: batch
    longer_than: 4h
    channel: phone
    to: "+15550101"
    escalate:
      - {after: 10m, to: "+15550102"}
      - {after: 20m, to: "+15550103"}
