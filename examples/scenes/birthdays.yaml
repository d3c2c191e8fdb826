# Each person is greeted once a year, however often the job runs on that day.
- name: birthdays
  spec:
    schedule: "0 9 * * *"
    node_loss: retry(3)
    sql:
      connection: DSN=shop
      statement: SELECT phone, name, to_char(now(), 'YYYY') AS year FROM people WHERE birthday = to_char(now(), 'MM-DD')
      skip: no-rows
    message:
      channel: greetings
      to: "{{row.phone}}"
      key: "{{row.name}} {{row.year}}"
      template: {title: Happy birthday, fields: {name: "{{row.name}}"}}
