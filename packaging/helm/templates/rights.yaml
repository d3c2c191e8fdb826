apiVersion: v1
kind: ServiceAccount
metadata: {name: {{ .Release.Name }}-node}
{{- $all := list }}
{{- range .Values.namespaces }}{{ $all = concat $all . }}{{ end }}
{{- if has .Release.Namespace $all }}
{{- fail "namespaces has Rota's own, where a Pod could read its keys. Name another one." }}
{{- end }}
{{- $name := printf "%s-%s-pods" .Release.Namespace .Release.Name }}
{{- range uniq $all }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: {{ $name }}, namespace: {{ quote . }}}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [create, get, list, patch, delete]}
  - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - {apiGroups: [""], resources: [events], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: {{ $name }}, namespace: {{ quote . }}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects: [{kind: ServiceAccount, name: {{ $.Release.Name }}-node, namespace: {{ $.Release.Namespace }}}]
{{- end }}
