# Further services, by the generic form.
- kind: channel
  name: discord
  spec:
    type: http
    url: file:/etc/rota/secrets/discord-url
    body: '{"content": "{{text}}", "allowed_mentions": {"parse": []}}'
- kind: channel
  name: ntfy
  spec:
    type: http
    url: https://ntfy.example.com
    secret: file:/etc/rota/secrets/ntfy
    headers: {Authorization: "Bearer {{secret}}"}
    body: '{"topic": "rota", "title": "{{title}}", "message": "{{text}}"}'
    id: id
- kind: channel
  name: vonage
  spec:
    type: http
    url: https://rest.nexmo.com/sms/json
    secret: file:/etc/rota/secrets/vonage
    encoding: form
    body: api_key=0123&api_secret={{secret}}&from=Rota&to={{to}}&type=unicode&text={{title}}
    success: {messages.0.status: "0"}
    later: {messages.0.status: "1"}
    id: messages.0.message-id
