{{- define "rota.test" }}
{{- $top := first . }}
serviceAccountName: {{ include "rota.account" (list $top "master") }}
automountServiceAccountToken: false
restartPolicy: Never
containers:
  - name: doctor
    args: [rota, doctor, --url, "https://{{ include "rota.address" $top }}:8470"]
    env: {{- include "rota.client" $top | nindent 6 }}
    # Only user 8470 may enter the image's own /etc/rota, so the volume replaces all of it.
    volumeMounts: [{name: settings, mountPath: /etc/rota}]
volumes:
  - {name: settings, configMap: {name: {{ include "rota.name" $top }}-authority, items: [{key: authority.pem, path: keys/authority.pem}]}}
{{- end }}

{{- $metadata := dict "name" (printf "%s-test" (include "rota.name" .)) "annotations" (dict "helm.sh/hook" "test") -}}
apiVersion: v1
kind: Pod
{{ merge (include "rota.pod" (list . "test" "rota.test") | fromYaml) (dict "metadata" $metadata) | toYaml }}
