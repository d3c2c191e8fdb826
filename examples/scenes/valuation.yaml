# Each customer gets a mail with a spreadsheet of his own rows.
- name: valuation
  spec:
    schedule: "0 18 * * fri"
    sql: {connection: "DSN=shop", statement: "SELECT mail, name, fund, value FROM holdings ORDER BY mail, fund"}
    message:
      channel: mail
      to: "{{row.mail}}"
      template: {title: Your valuation, text: "Dear {{row.name}}, your holdings are attached."}
      attach: valuation.xlsx
      private: true
