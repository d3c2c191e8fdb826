{{/* Each takes the chart's context, and some a role behind it. */}}

{{- define "rota.labels" -}}
app.kubernetes.io/name: rota
app.kubernetes.io/instance: {{ (first .).Release.Name }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "rota.pod" -}}
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
securityContext: {runAsNonRoot: true, runAsUser: 8470, fsGroup: 8470, seccompProfile: {type: RuntimeDefault}}
{{- end }}

{{- define "rota.container" -}}
{{- $top := first . -}}
{{- $tag := $top.Values.image.tag | default $top.Chart.AppVersion -}}
image: {{ $top.Values.image.registry }}/rota-{{ last . }}:{{ kindIs "string" $tag | ternary $tag (int64 $tag) }}
securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
{{- end }}

{{/* The Service's address, which Kubernetes fills in. */}}
{{- define "rota.address" -}}
$({{ .Release.Name | upper | replace "-" "_" }}_SERVICE_HOST)
{{- end }}

{{- define "rota.client" -}}
- {name: ROTA_AUTHORITY_FILE, value: /etc/rota/keys/authority.pem}
- name: ROTA_TOKEN
  valueFrom: {secretKeyRef: {name: {{ .Release.Name }}-admin, key: token}}
{{- end }}
