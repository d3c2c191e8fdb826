{{- $name := printf "%s-set-up" .Release.Name }}
{{- $hook := dict "helm.sh/hook" "pre-install,pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $first := dict "name" $name "annotations" (merge (dict "helm.sh/hook-weight" "-1") $hook) | toJson -}}
apiVersion: v1
kind: ServiceAccount
metadata: {{ $first }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{ $first }}
rules:
  - {apiGroups: [""], resources: [secrets], verbs: [create]}
  - {apiGroups: [""], resources: [secrets], verbs: [get], resourceNames: [{{ .Release.Name }}-keys, {{ .Release.Name }}-admin]}
  - {apiGroups: [""], resources: [secrets], verbs: [delete], resourceNames: [{{ .Release.Name }}-admin]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{ $first }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects: [{kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace }}}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: {{ $name }}, annotations: {{ toJson $hook }}}
spec:
  template:
    spec:
      {{- include "rota.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}
      restartPolicy: Never
      containers:
        - name: set-up
          {{- include "rota.container" (list . "master") | nindent 10 }}
          args: [bash, -c, {{ .Files.Get "set-up" | toJson }}, set-up, {{ .Release.Name }}]
          workingDir: /tmp
          volumeMounts:
            - {name: store, mountPath: /etc/rota}
            - {name: scratch, mountPath: /tmp}
            {{- with .Values.volumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        {{- with .Values.volumes }}{{ toYaml . | nindent 8 }}{{ end }}
        - {name: store, secret: {secretName: {{ .Values.storeSecret }}, defaultMode: 0440}}
        - {name: scratch, emptyDir: {medium: Memory}}
