# Where you have pushed the images that `make images` builds.
image:
  registry: localhost
  tag: "" # the chart's version
  pullSecrets: [] # as in [{name: registry}]

# The Secret whose key `url` names a PostgreSQL database. It holds jobs, runs and logs.
storeSecret: rota-store

# Where each tenant may have Pods, as in {default: [jobs], shop: [shop]}.
namespaces: {}

# Shell tasks run in the nodes' own containers, and can read all keys there.
shellTasks: false

# How many seconds other runs than Pods may take to finish when their node is stopped.
grace: 20

# Of the masters' Service.
serviceType: ClusterIP

# For Rota's own Pods, as Kubernetes has them. A volume may bring the database's authority, or /etc/odbc.ini.
nodeSelector: {}
tolerations: []
podAnnotations: {}
volumes: []
volumeMounts: []

master:
  replicas: 2
  args: [] # further flags of rota-master serve
  resources:
    requests: {cpu: 50m, memory: 128Mi}

node:
  replicas: 3
  args: [] # further flags of rota-node
  resources:
    requests: {cpu: 50m, memory: 128Mi}
