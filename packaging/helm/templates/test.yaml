apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-test
  annotations: {helm.sh/hook: test}
spec:
  {{- include "rota.pod" . | nindent 2 }}
  automountServiceAccountToken: false
  restartPolicy: Never
  containers:
    - name: doctor
      {{- include "rota.container" (list . "master") | nindent 6 }}
      args: [rota, doctor, --url, "https://{{ include "rota.address" . }}:8470"]
      env: {{- include "rota.client" . | nindent 8 }}
      volumeMounts: [{name: keys, mountPath: /etc/rota/keys}]
  volumes:
    - {name: keys, secret: {secretName: {{ .Release.Name }}-keys, items: [{key: authority.pem, path: authority.pem}]}}
