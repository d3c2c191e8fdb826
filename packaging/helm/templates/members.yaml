{{- range $role, $port := dict "master" 8470 "node" 8471 }}
{{- $own := index $.Values $role }}
{{- $name := printf "%s-%s" $.Release.Name $role }}
{{- $labels := include "rota.labels" (list $ $role) | fromYaml | toJson }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: {{ $name }}, labels: {{ $labels }}}
spec:
  # Members find one another through the store.
  serviceName: {{ $.Release.Name }}
  podManagementPolicy: Parallel
  replicas: {{ $own.replicas }}
  selector: {matchLabels: {{ $labels }}}
  template:
    metadata: {labels: {{ $labels }}, annotations: {{ toJson $.Values.podAnnotations }}}
    spec:
      {{- include "rota.pod" $ | nindent 6 }}
      {{- if eq $role "node" }}
      serviceAccountName: {{ $name }}
      # After its grace a node still ends runs, and records them.
      terminationGracePeriodSeconds: {{ add $.Values.grace 75 }}
      {{- else }}
      automountServiceAccountToken: false
      {{- end }}
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {{ $labels }}}}
      containers:
        - name: {{ $role }}
          {{- include "rota.container" (list $ $role) | nindent 10 }}
          args:
            - rota-{{ $role }}
            {{- if eq $role "master" }}
            - serve
            - --tls-name={{ include "rota.address" $ }}
            - --tls-name={{ $.Release.Name }}.{{ $.Release.Namespace }}.svc
            {{- else }}
            - --tls-name={{ $name }}.{{ $.Release.Namespace }}.svc
            - --grace={{ int $.Values.grace }}s
            {{- end }}
            - --config=/etc/rota/{{ $role }}.conf
            {{- range $own.args }}
            - {{ quote . }}
            {{- end }}
          {{- if eq $role "master" }}
          env:
            - {name: ROTA_URL, value: "https://localhost:8470"}
            {{- include "rota.client" $ | nindent 12 }}
          {{- end }}
          ports: [{name: https, containerPort: {{ $port }}}]
          resources: {{ toJson $own.resources }}
          startupProbe: {httpGet: {scheme: HTTPS, port: https, path: /healthz}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 300}
          livenessProbe: {httpGet: {scheme: HTTPS, port: https, path: /healthz}, timeoutSeconds: 5, failureThreshold: 6}
          readinessProbe: {httpGet: {scheme: HTTPS, port: https, path: /readyz}, periodSeconds: 5, timeoutSeconds: 5}
          volumeMounts:
            - {name: settings, mountPath: /etc/rota, readOnly: true}
            - {name: data, mountPath: /var/lib/rota}
            - {name: scratch, mountPath: /tmp}
            {{- with $.Values.volumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        {{- with $.Values.volumes }}{{ toYaml . | nindent 8 }}{{ end }}
        - {name: data, emptyDir: {}}
        - {name: scratch, emptyDir: {}}
        - name: settings
          projected:
            defaultMode: 0440
            sources:
              - configMap: {name: {{ $name }}}
              - secret: {name: {{ $.Values.storeSecret }}, items: [{key: url, path: keys/store.url}]}
              - secret:
                  name: {{ $.Release.Name }}-keys
                  items:
                    - {key: cluster.key, path: keys/cluster.key}
                    - {key: authority.pem, path: keys/authority.pem}
                    {{- if eq $role "master" }}
                    - {key: authority.key, path: keys/authority.key}
                    {{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: {{ $name }}, labels: {{ $labels }}}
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
    advice the chart's values shellTasks and namespaces say what is allowed
    {{- if not $.Values.shellTasks }}
    program /usr/bin/false
    {{- end }}
    {{- range $tenant, $names := $.Values.namespaces }}
    tenant {{ $tenant }} namespace {{ join " " $names }}
    {{- end }}
    {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: {{ $name }}, labels: {{ $labels }}}
spec: {maxUnavailable: 1, selector: {matchLabels: {{ $labels }}}}
{{- end }}
---
apiVersion: v1
kind: Service
metadata: {name: {{ .Release.Name }}}
spec:
  type: {{ .Values.serviceType }}
  selector: {{- include "rota.labels" (list . "master") | nindent 4 }}
  ports: [{name: https, port: 8470}]
---
# For the workers in applications.
apiVersion: v1
kind: Service
metadata: {name: {{ .Release.Name }}-node}
spec:
  selector: {{- include "rota.labels" (list . "node") | nindent 4 }}
  ports: [{name: https, port: 8471}]
