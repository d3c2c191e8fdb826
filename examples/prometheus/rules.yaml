# Alerts about the cluster and its jobs, from /metrics of every node and master of one cluster. See docs/operate/monitoring.md.
groups:
  - name: rota
    rules:
      - alert: RotaNoNode
        expr: absent(rota_build_info{role="node"})
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "No node answers, so no job runs."}
      - alert: RotaNoMaster
        expr: absent(rota_build_info{role="master"})
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "No master answers. Jobs run, but nobody can see or change them."}
      - alert: RotaMemberFailed
        expr: max(rota_members{state="failed"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "A member is down. See rota node list."}
      - alert: RotaStoreAway
        expr: rota_store_up == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "The store does not answer {{ $labels.instance }}."}
      - alert: RotaStoreFull
        expr: rota_session_lost == 1 and rota_store_up == 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "The store takes no writes of {{ $labels.instance }}: it is full or read-only. See rota doctor."}
      - alert: RotaEndsLate
        expr: rota_ends_late == 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} cannot record its runs. See rota doctor."}
      - alert: RotaChannelRefuses
        expr: max by (tenant) (rota_troubles{kind="channel-trouble"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "A channel of {{ $labels.tenant }} takes no alerts. See rota status."}
      - alert: RotaCourierStalls
        expr: max(rota_troubles{kind="courier-trouble"}) > 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "Alerts and messages may not leave. See rota status."}
      - alert: RotaTroublesUnknown
        expr: rota_store_up == 1 and on (instance) rota_build_info{role="master"} unless on (instance) rota_troubles
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} does not count incidents in time, so rules about them are blind."}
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
        expr: sum(rota_slots_used) / sum(rota_slots) > 0.9
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "Nearly all slots are taken. Add nodes or slots."}
      # The job was due in the last 26 hours, at least two hours ago, and is still scheduled. One that never succeeded has the time 0.
      # Prometheus renames Rota's label `job` to `exported_job`, unless `honor_labels` is set.
      - alert: RotaJobNoSuccess
        expr: |
          time() - max by (tenant, job, exported_job) (max_over_time(rota_job_last_success_timestamp_seconds[26h])) > 26 * 3600
          and on (tenant, job, exported_job) rota_job_next_timestamp_seconds offset 26h < time() - 2 * 3600
          and on (tenant, job, exported_job) rota_job_next_timestamp_seconds
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "{{ or $labels.exported_job $labels.job }} of {{ $labels.tenant }} has had no success for 26 hours. See rota why."}
      - alert: RotaJobsUnwatched
        expr: rota_jobs_omitted > 0 or (rota_store_up == 1 and on (instance) rota_build_info{role="master"} unless on (instance) rota_jobs_omitted)
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} leaves jobs out of its metrics, so rules about them are blind."}
