{{- define "rota.hook" -}}
annotations:
  helm.sh/hook: pre-install,pre-upgrade
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
  helm.sh/hook-weight: {{ quote . }}
{{- end }}

{{- define "rota.setUp" }}
{{- $top := first . }}
{{- $values := include "rota.values" . | fromJson }}
{{- /* Only commonLabels: Argo CD would prune a Secret that has the label of the instance. */}}
{{- $labels := (include "rota.metadata" . | fromJson).labels }}
{{- range include "rota.selector" . | fromJson | keys }}{{ $labels = omit $labels . }}{{ end }}
serviceAccountName: {{ include "rota.account" . }}
automountServiceAccountToken: true
# A Pod with an injected sidecar never fails, so the Job would not replace it.
restartPolicy: OnFailure
containers:
  - name: set-up
    args: [bash, -c, {{ print ($top.Files.Get "api") ($top.Files.Get "set-up") | toJson }}, set-up, {{ include "rota.name" $top }}]
    env: [{name: COMMON_LABELS, value: {{ toJson $labels | quote }}}]
    volumeMounts:
      - {name: store, mountPath: /etc/rota}
      - {name: scratch, mountPath: /tmp}
volumes:
  - name: store
    secret: {secretName: {{ $values.storeSecret }}, defaultMode: 0440, items: [{key: {{ quote $values.storeSecretKey }}, path: url}]}
  - {name: scratch, emptyDir: {medium: Memory}}
{{- end -}}

apiVersion: batch/v1
kind: Job
metadata: {{ include "rota.metadata" (list . "set-up" (include "rota.hook" 0 | fromYaml)) }}
spec:
  # The script ends the Job by changing these numbers, which only an indexed Job allows.
  completionMode: Indexed
  completions: 1
  parallelism: 1
  # Argo CD waits until the Job ends. At either limit, Kubernetes deletes the Pod with its log; the deadline comes first.
  activeDeadlineSeconds: 900
  backoffLimit: 300
  template: {{- include "rota.pod" (list . "set-up" "rota.setUp") | nindent 4 }}
