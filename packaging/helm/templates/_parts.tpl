{{/* Unless its comment says otherwise, a template takes a list of the chart's context and a role: master, node, set-up or test. */}}

{{/* Takes the context. */}}
{{- define "rota.name" -}}
{{- $suffix := .Values.nameOverride | default "" -}}
{{ .Values.fullnameOverride | default (contains $suffix .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name $suffix)) }}
{{- end }}

{{/* Takes the context. The address of the masters' Service, which Kubernetes fills in. */}}
{{- define "rota.address" -}}
$({{ include "rota.name" . | upper | replace "-" "_" }}_SERVICE_HOST)
{{- end }}

{{/* Takes two maps, and changes the first: maps are merged, lists are appended, and null removes an entry. */}}
{{- define "rota.merge" }}
{{- $into := first . }}
{{- range $key, $value := last . }}
  {{- if kindIs "invalid" $value }}
    {{- $_ := unset $into $key }}
  {{- else if kindIs "map" $value }}
    {{- $_ := set $into $key (get $into $key | default dict) }}
    {{- include "rota.merge" (list (get $into $key) $value) }}
  {{- else if and (kindIs "slice" $value) (get $into $key) }}
    {{- $_ := set $into $key (concat (get $into $key) $value) }}
  {{- else }}
    {{- $_ := set $into $key $value }}
  {{- end }}
{{- end }}
{{- end }}

{{/* `helm upgrade --reuse-values` from 0.3.0 does not read this chart's values.yaml. These are the defaults that it would lack. */}}
{{- define "rota.newDefaults" -}}
storeSecretKey: url
rbac: {create: true}
serviceAccount: {create: true}
podSecurityContext: {runAsNonRoot: true, runAsUser: 8470, fsGroup: 8470, seccompProfile: {type: RuntimeDefault}}
securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
resources: {requests: {cpu: 50m, memory: 128Mi}}
saveKeys: {resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {cpu: 100m, memory: 64Mi}}}
{{- end }}

{{/* The shared values with those of the role, as JSON. */}}
{{- define "rota.values" }}
{{- $given := (first .).Values }}
{{- $hasDefaults := and (hasKey $given "saveKeys") (hasKey $given "storeSecretKey") (hasKey $given "rbac") }}
{{- $values := $hasDefaults | ternary dict (include "rota.newDefaults" . | fromYaml) }}
{{- include "rota.merge" (list $values $given) }}
{{- /* These values reach the same Pods as in 0.3.0. An annotation may inject a sidecar, and a volume may be tied to one machine. */}}
{{- range index (dict "set-up" (list "podAnnotations") "test" (list "podAnnotations" "volumes" "volumeMounts")) (last .) }}
  {{- $_ := unset $values . }}
{{- end }}
{{- $own := index $given (last . | replace "set-up" "setUp") | default dict }}
{{- range $key, $id := dict "env" "name" "volumes" "name" "volumeMounts" "mountPath" "extraContainers" "name" "initContainers" "name" }}
  {{- if and (get $values $key) (get $own $key) }}
    {{- /* A replacement keeps the position, because a variable can refer only to earlier ones. */}}
    {{- $entries := list }}
    {{- range $entry := get $values $key }}
      {{- range get $own $key }}{{ if eq (get . $id) (get $entry $id) }}{{ $entry = . }}{{ end }}{{ end }}
      {{- $entries = append $entries $entry }}
    {{- end }}
    {{- $_ := set $values $key (concat $entries (get $own $key) | uniq) }}
    {{- $own = omit $own $key }}
  {{- end }}
{{- end }}
{{- include "rota.merge" (list $values $own) }}
{{- toJson $values }}
{{- end }}

{{/* Never change these labels: Kubernetes refuses an upgrade that changes a StatefulSet's selector. */}}
{{- define "rota.selector" -}}
{{ dict "app.kubernetes.io/name" "rota" "app.kubernetes.io/instance" (first .).Release.Name "app.kubernetes.io/component" (last .) | toJson }}
{{- end }}

{{/* An object's metadata, as JSON. Maps with more metadata may follow the role. */}}
{{- define "rota.metadata" }}
{{- $top := first . }}
{{- $metadata := dict "name" (printf "%s-%s" (include "rota.name" $top) (index . 1)) "labels" dict "annotations" dict }}
{{- range prepend (rest (rest .)) (dict "labels" $top.Values.commonLabels "annotations" $top.Values.commonAnnotations) }}
  {{- $metadata = merge (pick . "name" "namespace") $metadata }}
  {{- range $part, $entries := pick . "labels" "annotations" }}
    {{- range $key, $value := $entries }}
      {{- $_ := set (get $metadata $part) $key (kindIs "string" $value | ternary $value (toJson $value)) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- range $key, $value := include "rota.selector" (slice . 0 2) | fromJson }}
  {{- if hasKey $metadata.labels $key }}{{ fail (printf "The chart selects its Pods by the label %s. Use another label." $key) }}{{ end }}
  {{- $_ := set $metadata.labels $key $value }}
{{- end }}
{{- toJson $metadata }}
{{- end }}

{{- define "rota.account" }}
{{- $account := (include "rota.values" . | fromJson).serviceAccount }}
{{- $account.name | default (printf "%s-%s" (include "rota.name" (first .)) (last .)) }}
{{- end }}

{{/* What all containers with one of Rota's images have. */}}
{{- define "rota.container" }}
{{- $values := include "rota.values" . | fromJson }}
{{- $image := $values.image }}
{{- $name := $image.repository | default (eq (last .) "node" | ternary "rota-node" "rota-master") }}
{{- $path := regexReplaceAll "^(localhost|[^/]*[.:][^/]*)/" $name "" }}
{{- with ($values.global).imageRegistry | default (eq $path $name | ternary $image.registry "") }}{{ $name = printf "%s/%s" . $path }}{{ end }}
{{- $tag := $image.tag | default (first .).Chart.AppVersion -}}
image: {{ $name }}:{{ kindIs "string" $tag | ternary $tag (int64 $tag) }}{{ with $image.digest }}@{{ . }}{{ end }}
{{- with $image.pullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
securityContext: {{ toJson $values.securityContext }}
{{- end }}

{{/* Takes the context. */}}
{{- define "rota.client" -}}
- {name: ROTA_AUTHORITY_FILE, value: /etc/rota/keys/authority.pem}
- name: ROTA_TOKEN
  valueFrom: {secretKeyRef: {name: {{ include "rota.name" . }}-admin, key: token}}
{{- end }}

{{/* The metadata and spec of every Pod. The role is followed by the name of a template with the Pod's own spec, of one container. */}}
{{- define "rota.pod" }}
{{- $role := slice . 0 2 }}
{{- $values := include "rota.values" $role | fromJson }}
{{- $spec := include (last .) $role | fromYaml }}
{{- with $spec.Error }}{{ fail . }}{{ end }}
{{- $main := first $spec.containers }}
{{- include "rota.merge" (list $main (include "rota.container" $role | fromYaml)) }}
{{- range $key, $value := pick $values "resources" "env" "envFrom" "volumeMounts" }}
  {{- if $value }}{{ include "rota.merge" (list $main (dict $key $value)) }}{{ end }}
{{- end }}
{{- range $values.extraContainers }}
  {{- include "rota.merge" (list $spec (dict "initContainers" (list (set . "restartPolicy" "Always")))) }}
{{- end }}
{{- $secrets := list }}
{{- range list ($values.global).imagePullSecrets $values.imagePullSecrets $values.image.pullSecrets }}
  {{- range . }}{{ $secrets = append $secrets (kindIs "string" . | ternary (dict "name" .) .) | uniq }}{{ end }}
{{- end }}
{{- $shared := pick $values "nodeSelector" "tolerations" "affinity" "topologySpreadConstraints" "priorityClassName" "initContainers" "volumes" }}
{{- range $key, $value := merge $shared (dict "securityContext" $values.podSecurityContext "imagePullSecrets" $secrets) }}
  {{- if $value }}{{ include "rota.merge" (list $spec (dict $key $value)) }}{{ end }}
{{- end }}
{{- $default := dict "annotations" (dict "kubectl.kubernetes.io/default-container" $main.name) }}
{{- $metadata := concat $role (list $default (dict "labels" $values.podLabels "annotations" $values.podAnnotations)) }}
{{- dict "metadata" (omit (include "rota.metadata" $metadata | fromJson) "name") "spec" $spec | toYaml }}
{{- end }}
