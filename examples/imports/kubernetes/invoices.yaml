apiVersion: batch/v1
kind: CronJob
metadata:
  name: invoices
  namespace: billing
  labels: {app.kubernetes.io/name: billing}
spec:
  schedule: "15 3 1 * *"
  timeZone: Europe/Berlin
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 600
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: 3600
      template:
        spec:
          restartPolicy: OnFailure
          serviceAccountName: billing
          containers:
            - name: invoices
              image: registry.example/billing:4.17
              command: [python3, -m, billing.invoices]
              args: ["--region=$(REGION)"]
              workingDir: /srv/billing
              env:
                - {name: REGION, value: eu}
                - name: DB_PASSWORD
                  valueFrom: {secretKeyRef: {name: db, key: password}}
              resources: {limits: {memory: 512Mi}}
              volumeMounts: [{name: out, mountPath: /out}]
          volumes: [{name: out, emptyDir: {medium: Memory}}]
