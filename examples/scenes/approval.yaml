# An approval waits too long: its approver is reminded once a day.
- name: sign-off
  spec: {owner: ada@example.com, labels: [approval], approval: {deadline: 14d}}
- kind: template
  name: reminder
  spec:
    title: "{{job}} waits for you"
    text: "rota run approve {{run}}"
    languages:
      zh: {title: "{{job}} 等待您的审批"}
- kind: policy
  name: approvals
  spec: {when: too-long, labels: approval, longer_than: 4h, repeat: 1d, group: 0s, channel: mail, to: "{{owner}}", template: reminder}
