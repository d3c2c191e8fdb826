kind: job
name: flaky
spec:
  description: Fails every second time and is tried again.
  schedule: "30 * * * * *"
  shell: |
    set -e
    echo "attempt $ROTA_ATTEMPT"
    [ $((ROTA_FENCE % 2)) -eq 0 ]
  retries:
    limit: 3
    backoff: 2s
