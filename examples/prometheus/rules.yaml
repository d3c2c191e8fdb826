# Alerts about the cluster itself, from /metrics of every node.
groups:
  - name: rota
    rules:
      - alert: RotaNoNode
        expr: absent(rota_build_info{role="node"})
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "No node answers, so no job runs."}
      - alert: RotaMemberFailed
        expr: max(rota_members{state="failed"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "A member is down. See rota node list."}
      - alert: RotaStoreAway
        expr: rota_completions_waiting > 0
        for: 5m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} cannot record its runs. See rota doctor."}
      - alert: RotaClockOff
        expr: rota_clock_off == 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} takes no runs because of its clock."}
      - alert: RotaListStale
        expr: rota_stale == 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} takes no runs because its list is old."}
      - alert: RotaDiskFull
        expr: rota_disk_full == 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} keeps no output of runs."}
      - alert: RotaSlotsFull
        expr: sum(rota_runs_active) / sum(rota_slots) > 0.9
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "Nearly all slots are taken. Add nodes or slots."}
