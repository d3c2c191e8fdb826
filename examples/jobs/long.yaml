kind: job
name: long
spec:
  description: Takes half a minute and talks while it works. Try `rota kill` on it.
  schedule: "*/2 * * * *"
  shell: |
    set -e
    for step in $(seq 1 30); do
      echo "step $step of 30"
      sleep 1
    done
  timeout: 1m
  overlap: queue
