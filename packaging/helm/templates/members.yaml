{{- define "rota.member" }}
{{- $top := first . }}
{{- $role := last . }}
{{- $values := include "rota.values" . | fromJson }}
{{- $name := include "rota.name" $top }}
serviceAccountName: {{ include "rota.account" . }}
automountServiceAccountToken: {{ eq $role "node" }}
{{- if not $values.topologySpreadConstraints }}
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: ScheduleAnyway
    labelSelector: {matchLabels: {{ include "rota.selector" . }}}
{{- end }}
{{- if eq $role "node" }}
# After its grace a node still ends runs, and records them.
terminationGracePeriodSeconds: {{ add $values.grace 75 }}
{{- else }}
initContainers:
  - name: save-keys
    {{- include "rota.container" . | nindent 4 }}
    restartPolicy: Always
    args:
      - bash
      - -c
      - {{ print ($top.Files.Get "api") ($top.Files.Get "save-keys") | toJson }}
      - save-keys
      - {{ $name }}-keys
      - /var/lib/rota/master/keys
    resources: {{ toJson $values.saveKeys.resources }}
    volumeMounts:
      - {name: data, mountPath: /var/lib/rota, readOnly: true}
      - {name: save-keys-scratch, mountPath: /tmp}
      - {name: save-keys-account, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
{{- end }}
containers:
  - name: {{ $role }}
    args:
      - rota-{{ $role }}
      {{- if eq $role "master" }}
      - serve
      - --tls-name={{ include "rota.address" $top }}
      - --tls-name={{ $name }}.{{ $top.Release.Namespace }}.svc
      {{- else }}
      - --tls-name={{ $name }}-node.{{ $top.Release.Namespace }}.svc
      - --grace={{ int $values.grace }}s
      {{- end }}
      - --config=/etc/rota/{{ $role }}.conf
      {{- range (index $top.Values $role).args }}
      - {{ quote . }}
      {{- end }}
    {{- if eq $role "master" }}
    env:
      - {name: ROTA_URL, value: "https://localhost:8470"}
      {{- include "rota.client" $top | nindent 6 }}
    {{- end }}
    ports: [{name: https, containerPort: {{ eq $role "master" | ternary 8470 8471 }}}]
    startupProbe: {httpGet: {scheme: HTTPS, port: https, path: /healthz}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 300}
    livenessProbe: {httpGet: {scheme: HTTPS, port: https, path: /healthz}, timeoutSeconds: 5, failureThreshold: 6}
    readinessProbe: {httpGet: {scheme: HTTPS, port: https, path: /readyz}, periodSeconds: 5, timeoutSeconds: 5}
    volumeMounts:
      - {name: settings, mountPath: /etc/rota, readOnly: true}
      - {name: data, mountPath: /var/lib/rota}
      - {name: scratch, mountPath: /tmp}
volumes:
  - {name: data, emptyDir: {}}
  - {name: scratch, emptyDir: {}}
  - name: settings
    projected:
      defaultMode: 0440
      sources:
        - configMap: {name: {{ $name }}-{{ $role }}}
        - secret: {name: {{ $values.storeSecret }}, items: [{key: {{ quote $values.storeSecretKey }}, path: keys/store.url}]}
        - secret:
            name: {{ $name }}-keys
            items:
              - {key: cluster.key, path: keys/cluster.key}
              - {key: authority.pem, path: keys/authority.pem}
              {{- if eq $role "master" }}
              - {key: authority.key, path: keys/authority.key}
              {{- end }}
  {{- if eq $role "master" }}
  - {name: save-keys-scratch, emptyDir: {medium: Memory}}
  # Only the sidecar gets a token for Kubernetes.
  - name: save-keys-account
    projected:
      sources:
        - serviceAccountToken: {path: token}
        - configMap: {name: kube-root-ca.crt}
        - downwardAPI: {items: [{path: namespace, fieldRef: {fieldPath: metadata.namespace}}]}
  {{- end }}
{{- end }}

{{- if and .Values.image.digest (not .Values.image.repository) (not (.Values.node.image).digest) }}
{{- fail "image.digest cannot match both rota-master and rota-node. Also set node.image.digest, or name one image in image.repository." }}
{{- end }}

{{- range $role, $port := dict "master" 8470 "node" 8471 }}
{{- $metadata := include "rota.metadata" (list $ $role) }}
{{- $selector := include "rota.selector" (list $ $role) }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{ $metadata }}
spec:
  # Members find one another through the store.
  serviceName: {{ include "rota.name" $ }}
  podManagementPolicy: Parallel
  replicas: {{ (index $.Values $role).replicas }}
  selector: {matchLabels: {{ $selector }}}
  template: {{- include "rota.pod" (list $ $role "rota.member") | nindent 4 }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{ $metadata }}
data:
  {{ $role }}.conf: |
    name = {host}
    data = /var/lib/rota/{{ $role }}
    listen = 0.0.0.0:{{ $port }}
    gossip = 0.0.0.0:{{ add $port 2 }}
    advertise = auto
    store-file = /etc/rota/keys/store.url
    log-store-file = /etc/rota/keys/store.url
    cluster-key-file = /etc/rota/keys/cluster.key
    tls-authority = /etc/rota/keys/authority.pem
    {{- if eq $role "master" }}
    tls-authority-key = /etc/rota/keys/authority.key
    {{- else }}
    host-rule = /etc/rota/host.rule
    after-stop = forgotten
  host.rule: |
    advice the chart's values shellTasks, namespaces and hostRule say what is allowed
    {{- if not $.Values.shellTasks }}
    program /usr/bin/false
    {{- end }}
    {{- range $tenant, $names := $.Values.namespaces }}
    tenant {{ $tenant }} namespace {{ join " " $names }}
    {{- end }}
    {{- range $.Values.hostRule }}{{ nindent 4 . }}{{ end }}
    {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{ $metadata }}
spec: {maxUnavailable: 1, selector: {matchLabels: {{ $selector }}}}
{{- end }}
