# The ways to people that the other scenes use. Every node needs the files.
- kind: channel
  name: phone
  spec:
    type: twilio-call
    url: https://api.twilio.com
    user: AC0123
    secret: file:/etc/rota/secrets/twilio
    from: "+15550100"
    receipts: https://rota.example.com
- kind: channel
  name: phone-cn
  spec:
    type: aliyun-call
    url: https://dyvmsapi.aliyuncs.com
    user: LTAI0123
    secret: file:/etc/rota/secrets/aliyun
    template_code: TTS_1
    variables: {what: "{{title}}"}
    language: zh
- kind: channel
  name: greetings
  spec:
    type: aliyun-sms
    url: https://dysmsapi.aliyuncs.com
    user: LTAI0123
    secret: file:/etc/rota/secrets/aliyun
    from: Acme
    template_code: SMS_1
    variables: {name: "{{field.name}}"}
- kind: channel
  name: sales
  spec: {type: dingtalk, url: "file:/etc/rota/secrets/robot-url", secret: "file:/etc/rota/secrets/robot", language: zh}
- kind: channel
  name: mail
  spec: {type: mail, url: "smtp://mail.example.com:25", from: rota@example.com}
- kind: channel
  name: pager
  spec: {type: pagerduty, url: "https://events.pagerduty.com/v2/enqueue", secret: "file:/etc/rota/secrets/pagerduty"}
