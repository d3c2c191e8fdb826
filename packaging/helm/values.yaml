# The Secret, and its key, with the URL of a PostgreSQL database. The database holds jobs, runs and logs.
storeSecret: rota-store
storeSecretKey: url

# Where each tenant may have Pods, as in {default: [jobs], shop: [shop]}.
namespaces: {}

# Shell tasks run in the nodes' own containers, and can read all keys there.
shellTasks: false

# More lines for the nodes' host rule, as in ["database warehouse", "cluster east kubeconfig /etc/east/config"].
hostRule: []

# How many seconds other runs than Pods may take to finish when their node is stopped.
grace: 20

# Shared with a parent chart. imageRegistry replaces the registry of Rota's images, and imagePullSecrets are added to all Pods.
global: {}

# The beginning of all names, instead of the release's name.
fullnameOverride: ""
# Otherwise, names begin with RELEASE-nameOverride, unless the release's name contains it.
nameOverride: ""
# For every object that Helm creates, and for their Pods. The set-up Job also puts the labels on what it creates.
commonLabels: {}
commonAnnotations: {}

rbac:
  create: true # false if you create the Roles and RoleBindings yourself

# The type of the masters' Service, unless master.service.type is set.
serviceType: ClusterIP

# For the console and the API. The controller must use HTTPS towards the masters. Add --public-url and --trusted-proxy to master.args.
ingress:
  enabled: false
  className: ""
  annotations: {} # as in {nginx.ingress.kubernetes.io/backend-protocol: HTTPS}
  hosts: [] # as in [rota.example]
  tls: [] # as in [{hosts: [rota.example], secretName: rota-tls}]

# For the Prometheus Operator.
serviceMonitor:
  enabled: false
  tokenSecret: "" # a Secret with the output of: rota token create prometheus --cluster --role reader
  tokenSecretKey: token
  interval: "" # that of Prometheus
  labels: {}

# Lets only the Pods of this release reach the gossip ports. An empty list below restricts nothing.
networkPolicy:
  enabled: false
  masterFrom: [] # the peers that may reach the masters: clients, the ingress controller and Prometheus
  nodeFrom: [] # the peers that may reach the nodes: workers and Prometheus
  egress: [] # rules that allow DNS, the database, the Kubernetes API, and whatever tasks and alerts call

# The values from here to `volumeMounts` apply to all of the chart's Pods. You can also set each under master, node, setUp or test.
# There, a map is merged into the shared one, a list is appended to it, and null removes an entry.
# A variable, volume or container replaces the shared one of the same name, and a mount replaces that of the same mountPath.
image:
  registry: localhost
  repository: "" # rota-node for nodes, otherwise rota-master; one that begins with a host name replaces the registry too
  tag: "" # the chart's version
  digest: "" # without a repository, that of rota-master; then set node.image.digest too
  pullPolicy: ""
  pullSecrets: [] # as in [{name: registry}]
imagePullSecrets: [] # added to image.pullSecrets
serviceAccount: # the test uses that of the masters
  create: true
  name: "" # RELEASE-master, RELEASE-node and RELEASE-set-up
  annotations: {}
resources:
  requests: {cpu: 50m, memory: 128Mi}
# Any user and group will do. On OpenShift, which assigns them, set runAsUser and fsGroup to null.
podSecurityContext: {runAsNonRoot: true, runAsUser: 8470, fsGroup: 8470, seccompProfile: {type: RuntimeDefault}}
securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
podLabels: {}
podAnnotations: {} # the shared ones are only for masters and nodes
nodeSelector: {}
tolerations: []
affinity: {}
topologySpreadConstraints: [] # if there are none, masters and nodes prefer different machines
priorityClassName: ""
env: [] # as in [{name: TZ, value: UTC}]
envFrom: []
extraContainers: [] # sidecars, such as a database proxy; they start before Rota and stop after it
initContainers: [] # these run after the sidecars have started
volumes: [] # a volume may bring the database's authority, a kubeconfig, or /etc/odbc.ini
volumeMounts: [] # the test gets neither the shared volumes nor their mounts

master:
  replicas: 2
  args: [] # further flags of rota-master serve
  service: {} # type, labels, annotations, loadBalancerClass, loadBalancerSourceRanges

node:
  replicas: 3
  args: [] # further flags of rota-node
  service: {} # for workers, with the same entries as that of the masters

# The Job that creates the keys before an installation or upgrade.
setUp: {}

# The Pod of `helm test`.
test: {}

# The masters' sidecar, which copies changed cluster keys into the Secret RELEASE-keys.
saveKeys:
  resources:
    requests: {cpu: 10m, memory: 32Mi}
    limits: {cpu: 100m, memory: 64Mi}
