# For `promtool test rules`. In each case a trouble begins at minute 5; its rule is quiet at first, and then fires.
rule_files: [../../../examples/prometheus/rules.yaml]
tests:
  - name: no node answers
    interval: 1m
    input_series:
      - {series: 'rota_build_info{role="node",instance="n1"}', values: 1x4 stale}
      - {series: 'rota_build_info{role="master",instance="m1"}', values: 1x30}
    alert_rule_test:
      - {alertname: RotaNoNode, eval_time: 6m}
      - alertname: RotaNoNode
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical, role: node}
            exp_annotations: {summary: "No node answers, so no job runs."}
  - name: no master answers
    interval: 1m
    input_series:
      - {series: 'rota_build_info{role="node",instance="n1"}', values: 1x30}
      - {series: 'rota_build_info{role="master",instance="m1"}', values: 1x4 stale}
    alert_rule_test:
      - {alertname: RotaNoMaster, eval_time: 6m}
      - alertname: RotaNoMaster
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical, role: master}
            exp_annotations: {summary: "No master answers. Jobs run, but nobody can see or change them."}
  - name: a member has failed
    interval: 1m
    input_series:
      - {series: 'rota_members{state="failed"}', values: 0x4 1x30}
    alert_rule_test:
      - {alertname: RotaMemberFailed, eval_time: 9m}
      - alertname: RotaMemberFailed
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "A member is down. See rota node list."}
  - name: the store is away
    interval: 1m
    input_series:
      - {series: 'rota_store_up{instance="n1"}', values: 1x4 0x30}
    alert_rule_test:
      - {alertname: RotaStoreAway, eval_time: 5m}
      - alertname: RotaStoreAway
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, instance: n1}
            exp_annotations: {summary: "The store does not answer n1."}
  - name: the store is full for one node, and away for another
    interval: 1m
    input_series:
      - {series: 'rota_store_up{instance="n1"}', values: 1x30}
      - {series: 'rota_session_lost{instance="n1"}', values: 0x4 1x30}
      - {series: 'rota_store_up{instance="n2"}', values: 0x30}
      - {series: 'rota_session_lost{instance="n2"}', values: 0x4 1x30}
    alert_rule_test:
      - {alertname: RotaStoreFull, eval_time: 5m}
      - alertname: RotaStoreFull
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, instance: n1}
            exp_annotations: {summary: "The store takes no writes of n1: it is full or read-only. See rota doctor."}
  - name: ends are late
    interval: 1m
    input_series:
      - {series: 'rota_ends_late{instance="n1"}', values: 0x4 1x30}
    alert_rule_test:
      - {alertname: RotaEndsLate, eval_time: 5m}
      - alertname: RotaEndsLate
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, instance: n1}
            exp_annotations: {summary: "n1 cannot record its runs. See rota doctor."}
  - name: two masters say that a channel refuses
    interval: 1m
    input_series:
      - {series: 'rota_troubles{instance="m1",tenant="shop",kind="channel-trouble"}', values: 0x4 1x30}
      - {series: 'rota_troubles{instance="m2",tenant="shop",kind="channel-trouble"}', values: 0x4 1x30}
      - {series: 'rota_troubles{instance="m1",tenant="bank",kind="failed"}', values: 1x30}
    alert_rule_test:
      - {alertname: RotaChannelRefuses, eval_time: 5m}
      - alertname: RotaChannelRefuses
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, tenant: shop}
            exp_annotations: {summary: "A channel of shop takes no alerts. See rota status."}
  - name: the courier stalls
    interval: 1m
    input_series:
      - {series: 'rota_troubles{tenant="default",kind="courier-trouble"}', values: 0x4 1x30}
      - {series: 'rota_troubles{tenant="default",kind="failed"}', values: 1x30}
    alert_rule_test:
      - {alertname: RotaCourierStalls, eval_time: 6m}
      - alertname: RotaCourierStalls
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "Alerts and messages may not leave. See rota status."}
  - name: a master stops counting, and a node never has
    interval: 1m
    input_series:
      - {series: 'rota_build_info{role="master",instance="m1"}', values: 1x30}
      - {series: 'rota_build_info{role="node",instance="n1"}', values: 1x30}
      - {series: 'rota_store_up{instance="m1"}', values: 1x30}
      - {series: 'rota_store_up{instance="n1"}', values: 1x30}
      - {series: 'rota_troubles{instance="m1",tenant="default",kind="failed"}', values: 0x4 stale}
    alert_rule_test:
      - {alertname: RotaTroublesUnknown, eval_time: 9m}
      - alertname: RotaTroublesUnknown
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: m1}
            exp_annotations: {summary: "m1 does not count incidents in time, so rules about them are blind."}
  - name: a clock is off
    interval: 1m
    input_series:
      - {series: 'rota_clock_off{instance="n1"}', values: 0x4 1x30}
    alert_rule_test:
      - {alertname: RotaClockOff, eval_time: 9m}
      - alertname: RotaClockOff
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1}
            exp_annotations: {summary: "n1 takes no runs because of its clock."}
  - name: a list is stale
    interval: 1m
    input_series:
      - {series: 'rota_stale{instance="n1"}', values: 0x4 1x30}
    alert_rule_test:
      - {alertname: RotaListStale, eval_time: 9m}
      - alertname: RotaListStale
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1}
            exp_annotations: {summary: "n1 takes no runs because its list is old."}
  - name: a disk is full
    interval: 1m
    input_series:
      - {series: 'rota_disk_full{instance="n1"}', values: 0x4 1x30}
    alert_rule_test:
      - {alertname: RotaDiskFull, eval_time: 9m}
      - alertname: RotaDiskFull
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1}
            exp_annotations: {summary: "n1 keeps no output of runs."}
  - name: slots are taken
    interval: 1m
    input_series:
      - {series: 'rota_slots_used{instance="n1"}', values: 9x4 10x30}
      - {series: 'rota_slots{instance="n1"}', values: 10x35}
    alert_rule_test:
      - {alertname: RotaSlotsFull, eval_time: 19m}
      - alertname: RotaSlotsFull
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "Nearly all slots are taken. Add nodes or slots."}
  - name: daily jobs are due at hours 1 and 25; the weekly one is not due, and a master has forgotten one success
    interval: 5m
    input_series:
      - {series: 'rota_job_last_success_timestamp_seconds{instance="m1",job="rota",tenant="shop",exported_job="healthy"}', values: 0x11 3660x287 90060x100}
      - {series: 'rota_job_next_timestamp_seconds{instance="m1",job="rota",tenant="shop",exported_job="healthy"}', values: 3600x11 90000x287 176400x100}
      - {series: 'rota_job_last_success_timestamp_seconds{instance="m1",job="rota",tenant="shop",exported_job="broken"}', values: 0x11 3660x388}
      - {series: 'rota_job_next_timestamp_seconds{instance="m1",job="rota",tenant="shop",exported_job="broken"}', values: 3600x11 90000x287 176400x100}
      - {series: 'rota_job_last_success_timestamp_seconds{instance="m2",job="rota",tenant="shop",exported_job="broken"}', values: 0x11 3660x388}
      - {series: 'rota_job_next_timestamp_seconds{instance="m2",job="rota",tenant="shop",exported_job="broken"}', values: 3600x11 90000x287 176400x100}
      - {series: 'rota_job_last_success_timestamp_seconds{instance="m1",job="rota",tenant="shop",exported_job="never"}', values: 0x400}
      - {series: 'rota_job_next_timestamp_seconds{instance="m1",job="rota",tenant="shop",exported_job="never"}', values: 3600x11 90000x287 176400x100}
      - {series: 'rota_job_last_success_timestamp_seconds{instance="m1",job="rota",tenant="shop",exported_job="forgotten"}', values: 0x11 3660x287 90060x5 0x100}
      - {series: 'rota_job_next_timestamp_seconds{instance="m1",job="rota",tenant="shop",exported_job="forgotten"}', values: 3600x11 90000x287 176400x100}
      - {series: 'rota_job_last_success_timestamp_seconds{instance="m1",job="rota",tenant="shop",exported_job="weekly"}', values: 0x400}
      - {series: 'rota_job_next_timestamp_seconds{instance="m1",job="rota",tenant="shop",exported_job="weekly"}', values: 500000x400}
      - {series: 'rota_job_last_success_timestamp_seconds{instance="m1",job="rota",tenant="shop",exported_job="paused"}', values: 0x400}
      - {series: 'rota_job_next_timestamp_seconds{instance="m1",job="rota",tenant="shop",exported_job="paused"}', values: 3600x11 stale}
    alert_rule_test:
      - {alertname: RotaJobNoSuccess, eval_time: 26h5m}
      - alertname: RotaJobNoSuccess
        eval_time: 26h30m
        exp_alerts:
          - exp_labels: {severity: warning, job: rota, tenant: shop, exported_job: never}
            exp_annotations: {summary: "never of shop has had no success for 26 hours. See rota why."}
      - alertname: RotaJobNoSuccess
        eval_time: 27h30m
        exp_alerts:
          - exp_labels: {severity: warning, job: rota, tenant: shop, exported_job: never}
            exp_annotations: {summary: "never of shop has had no success for 26 hours. See rota why."}
          - exp_labels: {severity: warning, job: rota, tenant: shop, exported_job: broken}
            exp_annotations: {summary: "broken of shop has had no success for 26 hours. See rota why."}
  - name: one master has too many jobs, and another lists none
    interval: 1m
    input_series:
      - {series: 'rota_jobs_omitted{instance="m1"}', values: 0x4 7x30}
      - {series: 'rota_jobs_omitted{instance="m2"}', values: 0x4 stale}
      - {series: 'rota_store_up{instance="m2"}', values: 1x35}
      - {series: 'rota_build_info{role="master",instance="m2"}', values: 1x35}
    alert_rule_test:
      - {alertname: RotaJobsUnwatched, eval_time: 19m}
      - alertname: RotaJobsUnwatched
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: m1}
            exp_annotations: {summary: "m1 leaves jobs out of its metrics, so rules about them are blind."}
          - exp_labels: {severity: warning, instance: m2}
            exp_annotations: {summary: "m2 leaves jobs out of its metrics, so rules about them are blind."}
