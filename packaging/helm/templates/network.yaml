{{- $name := include "rota.name" . }}
{{- range $role, $port := dict "master" 8470 "node" 8471 }}
{{- $selector := include "rota.selector" (list $ $role) }}
{{- $service := (index $.Values $role).service | default dict }}
{{- $serviceName := eq $role "master" | ternary $name (printf "%s-node" $name) }}
{{- /* Argo CD rewrites app.kubernetes.io/instance on a Service, so the ServiceMonitor selects by another label. */}}
{{- $serviceLabel := dict "rota/service" $serviceName }}
---
apiVersion: v1
kind: Service
metadata: {{ include "rota.metadata" (list $ $role $service (dict "name" $serviceName "labels" $serviceLabel)) }}
spec:
  type: {{ $service.type | default (eq $role "master" | ternary $.Values.serviceType "ClusterIP") }}
  selector: {{ $selector }}
  ports: [{name: https, port: {{ $port }}}]
  {{- with pick $service "loadBalancerClass" "loadBalancerSourceRanges" }}{{ toYaml . | nindent 2 }}{{ end }}

{{- if ($.Values.serviceMonitor).enabled }}
{{- $monitor := $.Values.serviceMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {{ include "rota.metadata" (list $ $role $monitor) }}
spec:
  jobLabel: app.kubernetes.io/name
  selector: {matchLabels: {{ toJson $serviceLabel }}}
  endpoints:
    - port: https
      scheme: https
      {{- with $monitor.interval }}
      interval: {{ . }}
      {{- end }}
      authorization:
        credentials:
          name: {{ required "Reading metrics needs a token. Name its Secret in serviceMonitor.tokenSecret." $monitor.tokenSecret }}
          key: {{ $monitor.tokenSecretKey | default "token" | quote }}
      tlsConfig:
        serverName: {{ $serviceName }}.{{ $.Release.Namespace }}.svc
        ca: {configMap: {name: {{ $name }}-authority, key: authority.pem}}
{{- end }}

{{- if ($.Values.networkPolicy).enabled }}
{{- $policy := $.Values.networkPolicy }}
{{- $release := omit (fromJson $selector) "app.kubernetes.io/component" | toJson }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{ include "rota.metadata" (list $ $role) }}
spec:
  podSelector: {matchLabels: {{ $selector }}}
  policyTypes: [Ingress, Egress]
  ingress:
    - from: [{podSelector: {matchLabels: {{ $release }}}}]
    - ports: [{port: {{ $port }}}]
      {{- with get $policy (print $role "From") }}
      from: {{ toJson . }}
      {{- end }}
  egress:
    - to: [{podSelector: {matchLabels: {{ $release }}}}]
    {{- $policy.egress | default (list dict) | toYaml | nindent 4 }}
{{- end }}
{{- end }}

{{- if (.Values.networkPolicy).enabled }}
{{- /* In a namespace that denies all traffic, hooks need a policy before the release's other objects exist. */}}
{{- range $role, $hook := dict "set-up" (include "rota.hook" -1 | fromYaml) "test" dict }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{ include "rota.metadata" (list $ $role $hook) }}
spec:
  podSelector: {matchLabels: {{ include "rota.selector" (list $ $role) }}}
  policyTypes: [Ingress, Egress]
  egress:
    - to: [{podSelector: {matchLabels: {{ include "rota.selector" (list $ "master") }}}}]
    {{- $.Values.networkPolicy.egress | default (list dict) | toYaml | nindent 4 }}
{{- end }}
{{- end }}

{{- if (.Values.ingress).enabled }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {{ include "rota.metadata" (list . "master" .Values.ingress (dict "name" $name)) }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ . }}
  {{- end }}
  {{- with .Values.ingress.tls }}
  tls: {{ toJson . }}
  {{- end }}
  rules:
    {{- range .Values.ingress.hosts }}
    - host: {{ quote . }}
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: {{ $name }}, port: {name: https}}}}]}
    {{- else }}
    {{- fail "The Ingress has no host. Name one in ingress.hosts." }}
    {{- end }}
{{- end }}
