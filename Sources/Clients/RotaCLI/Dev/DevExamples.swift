internal import Vocabulary

/// The manifests that `rota dev --examples` loads, whose tasks need nothing but a shell.
package enum DevExamples {
    /// The jobs that are started immediately, so that there are runs to look at.
    package static let firstStarts = ["hello", "orders/extract", "backup"]

    /// Returns the manifests as YAML; the file at `path` holds the webhook URL for alerts.
    package static func text(alertsAt path: String) -> String {
        jobs + """

            # Alerts go to the terminal of `rota dev`.
            - kind: channel
              name: terminal
              spec:
                type: webhook
                url: \(Wire.json(.string("file:" + path)))
            - kind: policy
              name: examples
              spec:
                when: [failed, lost, node-down]
                channel: terminal

            """
    }

    private static let jobs = """
        # The examples of `rota dev --examples`. Change them, then: rota apply -f examples.yaml
        - name: hello
          spec:
            description: Says which node runs it.
            schedule: "@every 10s"
            shell: echo "hello from $ROTA_NODE"

        # A chain. See it: rota job graph orders/extract
        - name: orders/extract
          spec:
            description: Begins a chain, and hands a result on.
            schedule: "@every 2m"
            shell: |
              set -e
              echo "reading the orders of $ROTA_SCHEDULED_AT"
              echo "::set rows=1200"
        - name: orders/check
          spec:
            description: Runs in three shards, each on any node.
            after: orders/extract
            shards: 3
            shell: echo "checking shard $ROTA_SHARD on $ROTA_NODE"; sleep 1
        - name: orders/load
          spec:
            description: Waits for both, and takes the result.
            after: [orders/extract, orders/check]
            shell:
              command: echo "loading $ROWS rows"
              environment: {ROWS: "{{after.orders/extract.rows}}"}

        # A failure, and its alert. See: rota run logs backup
        - name: backup
          spec:
            description: Fails, is retried once, and fails again.
            schedule: "0 3 * * *"
            retries: {limit: 1, backoff: 2s}
            shell: |
              set -e
              echo "copying to /mnt/archive"
              echo "error: no space left on device" >&2
              exit 28

        # A calendar. See the next starts: rota next report
        - kind: calendar
          name: workdays
          spec:
            weekdays: [mon, tue, wed, thu, fri]
            exclude: [01-01, 12-24..12-26]
        - name: report
          spec:
            description: At nine in Berlin, on workdays only.
            schedule: "0 9 * * *"
            time_zone: Europe/Berlin
            calendar: {only: workdays}
            shell: echo "good morning"

        """
}
