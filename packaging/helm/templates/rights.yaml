{{- define "rota.rules" -}}
set-up:
  - {apiGroups: [""], resources: [secrets, configmaps], verbs: [create]}
  - {apiGroups: [""], resources: [secrets], verbs: [get], resourceNames: [{{ . }}-keys, {{ . }}-admin]}
  - {apiGroups: [""], resources: [secrets], verbs: [delete], resourceNames: [{{ . }}-admin]}
  - {apiGroups: [""], resources: [configmaps], verbs: [get, patch], resourceNames: [{{ . }}-authority]}
  - {apiGroups: [batch], resources: [jobs], verbs: [patch], resourceNames: [{{ . }}-set-up]}
master:
  - {apiGroups: [""], resources: [secrets], verbs: [get, patch], resourceNames: [{{ . }}-keys]}
node:
  - {apiGroups: [""], resources: [pods], verbs: [create, get, list, watch, patch, delete]}
  - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - {apiGroups: [""], resources: [events], verbs: [list, watch]}
{{- end }}

{{- $name := include "rota.name" . }}
{{- $forPods := list }}
{{- range .Values.namespaces }}
  {{- if has $.Release.Namespace . }}{{ fail "namespaces has Rota's own, where a Pod could read its keys. Name another one." }}{{ end }}
  {{- range . }}{{ $forPods = append $forPods (dict "name" (printf "%s-%s-pods" $.Release.Namespace $name) "namespace" .) }}{{ end }}
{{- end }}

{{- $created := list }}
{{- range $role, $rules := include "rota.rules" $name | fromYaml }}
{{- $values := include "rota.values" (list $ $role) | fromJson }}
{{- $account := include "rota.account" (list $ $role) }}
{{- $hook := eq $role "set-up" | ternary (include "rota.hook" -1 | fromYaml) dict }}
{{- if $values.serviceAccount.create }}
{{- if has $account $created }}
{{- fail (printf "The ServiceAccount %s would be created twice. Set a different serviceAccount.name under master, node and setUp." $account) }}
{{- end }}
{{- $created = append $created $account }}
---
apiVersion: v1
kind: ServiceAccount
metadata: {{ include "rota.metadata" (list $ $role $values.serviceAccount (dict "name" $account) $hook) }}
{{- end }}
{{- if $values.rbac.create }}
{{- if and (ne $role "node") (eq $account (include "rota.account" (list $ "node"))) }}
{{- fail (printf "Nodes could read the authority's key with %s, the ServiceAccount of the %s Pods. Set another node.serviceAccount.name." $account $role) }}
{{- end }}
{{- range eq $role "node" | ternary (uniq $forPods) (list $hook) }}
{{- $metadata := include "rota.metadata" (list $ $role .) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{ $metadata }}
rules: {{ toJson $rules }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{ $metadata }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ (fromJson $metadata).name }}}
subjects: [{kind: ServiceAccount, name: {{ $account }}, namespace: {{ quote $.Release.Namespace }}}]
{{- end }}
{{- end }}
{{- end }}
