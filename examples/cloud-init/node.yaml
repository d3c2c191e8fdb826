#cloud-config
# User data for a host whose image has the packages rota and rota-node.
# Replace JOIN_TOKEN with the output of: rota cluster join-token create web --ephemeral
write_files:
  - path: /run/rota-join-token
    permissions: "0600"
    content: JOIN_TOKEN
runcmd:
  - rota-node join - --wait 10m </run/rota-join-token && rm /run/rota-join-token
