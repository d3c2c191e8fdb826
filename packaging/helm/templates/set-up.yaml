{{- define "rota.hook" -}}
annotations:
  helm.sh/hook: pre-install,pre-upgrade
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
  helm.sh/hook-weight: {{ quote . }}
{{- end }}

{{- define "rota.setUp" }}
{{- $top := first . }}
{{- $values := include "rota.values" . | fromJson }}
serviceAccountName: {{ include "rota.account" . }}
automountServiceAccountToken: true
# A Pod with an injected sidecar never fails, so the Job would not replace it.
restartPolicy: OnFailure
containers:
  - name: set-up
    args: [bash, -c, {{ print ($top.Files.Get "api") ($top.Files.Get "set-up") | toJson }}, set-up, {{ include "rota.name" $top }}]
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
  # At this limit, after about a day, Kubernetes deletes the Pod with its log.
  backoffLimit: 300
  template: {{- include "rota.pod" (list . "set-up" "rota.setUp") | nindent 4 }}
