// What the reference says beyond the tables: an introduction and a whole example of each kind.

import Manifests

extension Manifest.Subject {
    var introduction: String {
        switch self {
        case .tenant:
            "A tenant is a team's part of the cluster. [The guide](../operate/tenants.md) "
                + "explains tenants and their quotas."
        case .object(.calendar):
            "A calendar names days on which jobs may be due, or may not. "
                + "[The guide](../jobs/calendars.md) explains calendars."
        case .object(.pool):
            "A pool limits the runs of several jobs together. [The guide](../jobs/pools.md) "
                + "explains pools."
        case .object(.secret):
            "A secret is a password or key that Rota keeps encrypted for a tenant's jobs and "
                + "channels. [The guide](../jobs/secrets.md) explains secrets."
        case .object(.channel):
            "A channel is a way to reach people. [The guide](../jobs/channels.md) "
                + "explains channels."
        case .object(.template):
            "A template is what a message says, with places for values. "
                + "[The guide](../jobs/messages.md) explains templates."
        case .object(.policy):
            "A policy says who hears of which incidents. "
                + "[The guide](../jobs/alerts.md) explains policies."
        case .object(.job):
            "A job says what runs, when and where. [Schedules](../jobs/schedules.md), "
                + "[Shell jobs](../jobs/shell.md) and [Chains](../jobs/chains.md) explain jobs."
        }
    }

    var example: String {
        switch self {
        case .tenant:
            """
            kind: tenant
            name: shop
            spec:
              description: The web shop.
              defaults: {owner: shop@example.com, time_zone: Europe/Berlin, timeout: 1h}
              quotas: {jobs: 100, running: 50, log_bytes: 20GB}
            """
        case .object(let kind): kind.example
        }
    }
}

extension ManifestKind {
    fileprivate var example: String {
        switch self {
        case .calendar:
            """
            kind: calendar
            name: workdays
            spec:
              description: The days on which the bank is open.
              weekdays: [mon, tue, wed, thu, fri]
              include: [2027-02-13]
              exclude: [01-01, 12-24..12-26, 2027-03-26]
            """
        case .pool:
            """
            kind: pool
            name: warehouse
            spec:
              limit: 4
              description: Connections to the warehouse.
            """
        case .secret:
            """
            kind: secret
            name: warehouse
            spec:
              description: The password of the warehouse's database.
            """
        case .channel:
            """
            kind: channel
            name: mail
            spec:
              type: mail
              url: smtp://mail.example.com:587
              user: rota
              secret: file:/etc/rota/secrets/mail
              from: rota@example.com
              to: ops@example.com
            """
        case .template:
            """
            kind: template
            name: alert
            spec:
              title: "{{state}} {{job}}: {{reason}}"
              code: rota run logs {{run}}
              fields: {Node: "{{node}}"}
              links: {Runbook: "https://wiki.example.com/jobs/{{job}}"}
              languages:
                zh: {fields: {节点: "{{node}}"}}
            """
        case .policy:
            """
            kind: policy
            name: billing
            spec:
              when: [failed, lost, not-started]
              channel: mail
              to: "{{owner}}"
              jobs: billing/*
              after: 2
              escalate:
                - {after: 15m, to: night-shift@example.com}
              repeat: 1d
            """
        case .job:
            """
            kind: job
            name: billing/bills
            spec:
              description: Sends the day's bills.
              owner: ada@example.com
              schedule: 30 6 * * *
              time_zone: Europe/Berlin
              calendar: {only: workdays}
              shell: /opt/billing/send-bills
              timeout: 1h
              retries: {limit: 3, backoff: 10s}
              where: {tags: {zone: eu}}
            """
        }
    }
}

extension TaskKind {
    var furtherReading: String {
        let address =
            switch self {
            case .shell: "../jobs/shell.md"
            case .pod: "../jobs/kubernetes.md"
            case .container: "../jobs/containers.md"
            case .http: "../jobs/http.md"
            case .sql: "../jobs/sql.md"
            case .message: "../jobs/messages.md"
            case .approval: "../jobs/approvals.md"
            case .worker: "../jobs/workers.md"
            case .executor: "compat.md#xxl-job"
            case .ping: "../jobs/pings.md"
            }
        let page = address.prefix { $0 != "#" }.split(separator: "/").last ?? ""
        return "See [\(page)](\(address))."
    }

    var example: String {
        switch self {
        case .pod:
            """
            name: report
            spec:
              schedule: 0 6 * * *
              pod:
                namespace: shop
                spec:
                  containers: [{name: report, image: "registry.example/report:1.4"}]
            """
        case .container:
            """
            name: report
            spec:
              schedule: 0 6 * * *
              container:
                image: registry.example/report:1.4
                argv: [report, --full]
                mounts: ["/srv/in:/in:ro"]
                limits: {memory: 1GiB}
            """
        case .shell:
            """
            name: backup
            spec:
              schedule: 0 3 * * *
              shell:
                command: /opt/backup.sh --level $LEVEL
                directory: /srv/backup
                environment: {LEVEL: 3}
                limits: {memory: 512MB}
                success: [0, 2]
            """
        case .http:
            """
            name: close-day
            spec:
              schedule: 5 0 * * *
              http:
                url: https://billing.example/v1/close/{{instant}}
                method: POST
                credentials: {token: "{{secret.BILLING}}"}
                expect: [200, "202-204"]
              secrets: {BILLING: "file:/etc/rota/secrets/billing"}
            """
        case .sql:
            """
            name: sum-up
            spec:
              schedule: "@daily"
              sql:
                connection: Driver=PostgreSQL Unicode;Server=db1;Database=shop;Uid=rota
                password: "{{secret.SHOP}}"
                statement: CALL close_day(?)
                parameters: ["{{instant}}"]
                once: true
              secrets: {SHOP: "file:/etc/rota/secrets/shop"}
            """
        case .message:
            """
            name: open-orders
            spec:
              schedule: 0 8 * * 1
              sql: {connection: DSN=shop, statement: SELECT * FROM open_orders}
              message:
                channel: mail
                to: sales@example.com
                template: {title: "{{rows}} orders are open"}
                attach: orders.xlsx
            """
        case .approval:
            """
            name: sign-off
            spec:
              after: sum-up
              approval: {by: [ada, li], deadline: 4h, otherwise: refuse}
            """
        case .worker:
            """
            name: billing/close-month
            spec:
              schedule: 0 2 1 * *
              worker:
                app: billing
                handler: close-month
                payload: {month: last}
            """
        case .executor:
            """
            name: settle
            spec:
              schedule: 0 1 * * *
              executor: {app: billing-executor, handler: settleJobHandler, param: day=-1}
            """
        case .ping:
            """
            name: laptop-backup
            spec:
              ping: {period: 1d, grace: 2h, uuid: 0b6c1f1e-6d1a-4c53-9a0e-3f0d7c2b8a41}
            """
        }
    }
}
