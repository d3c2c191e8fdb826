// Requests for the programs that keep incidents of their own: PagerDuty and Alertmanager.

internal import Vocabulary

// MARK: PagerDuty

extension Channel {
    /// The effect of an event on the alert with the same deduplication key.
    enum PagerDutyAction: String {
        case trigger, acknowledge, resolve

        init(_ alert: Message.Alert?) {
            switch alert {
            case let alert? where alert.isRecovery: self = .resolve
            case let alert? where alert.isAcknowledgement: self = .acknowledge
            default: self = .trigger
            }
        }
    }

    /// Builds the PagerDuty event for `message`.
    ///
    /// - SeeAlso: PagerDuty, "Events API v2".
    func pagerDuty(_ message: Message, action: PagerDutyAction) -> ChannelRequest {
        let source = ["rota", message.alert?.cluster ?? "", message.tenant].filter { !$0.isEmpty }
        let payload: Value = [
            "summary": .string(message.document.headline),
            "source": .string(source.joined(separator: "/")),
            "severity": .string(message.severity.rawValue),
            "custom_details": ["text": .string(text(message.document))],
        ]
        let links = message.document.webLinks.map { link -> Value in
            ["href": .string(link.value), "text": .string(link.name)]
        }
        let event = Value.sparse([
            "routing_key": .string(secret), "event_action": .string(action.rawValue),
            "dedup_key": .string(message.thread), "payload": payload, "links": .array(links),
        ])
        return .json(url, event)
    }
}

// MARK: Alertmanager

extension Channel {
    private static let alertsPath = "/api/v2/alerts"
    /// How long an alert fires unless it is sent again.
    private static let alertLifetime = Duration.seconds(300)
    /// How long an alert fires if a 0.2.0 notifier created it, since that never resends it.
    private static let legacyAlertLifetime = Duration.seconds(365 * 86_400)

    /// Additional URLs for the same request, which counts as sent if any server accepts it.
    package var replicaURLs: [String] { spec.replicas.map { $0.ending(in: Self.alertsPath) } }

    /// Builds the request that fires or resolves the alert for `message`.
    ///
    /// - SeeAlso: Alertmanager, "Alerts API".
    func alertmanager(_ message: Message, _ now: Instant) -> ChannelRequest {
        let written = min(now, message.created)
        let start = min(written, message.alert?.since ?? written)
        let end = message.alert.map { alert in
            let term = alert.since == nil ? Self.legacyAlertLifetime : Self.alertLifetime
            // A recovery ends at `written`, not `now`, in case Alertmanager's clock is behind.
            return alert.isRecovery ? written : now + term
        }
        let link = message.document.webLinks.first.map(\.value)
        let alerts = message.labelSets.map { labels in
            Value.sparse([
                "labels": .sparse(labels.mapValues(Value.string)),
                "annotations": [
                    "summary": .string(message.document.headline),
                    "description": .string(text(message.document)),
                ], "startsAt": .of(start), "endsAt": .of(end),
                "generatorURL": .of(link.flatMap { Self.isStrictURL($0) ? $0 : nil }),
            ])
        }
        return .json(url.ending(in: Self.alertsPath), .array(alerts)).authorized(by: self)
    }

    /// Whether `link` is safe to send: Alertmanager rejects an alert with an unparsable link.
    private static func isStrictURL(_ link: String) -> Bool {
        let start = #/https?://[A-Za-z0-9._-]+(:[0-9]+)?([/?]|$)/#
        return link.starts(with: start) && !link.contains(#/%(?![0-9A-Fa-f]{2})/#)
    }
}

extension Message {
    /// The severity names that PagerDuty accepts and most Alertmanager routes match.
    fileprivate enum Severity: String {
        case info, warning, critical
    }

    fileprivate var severity: Severity {
        if isTest || alert?.isOfRun == true { return .info }
        return alert?.isWarning == true ? .warning : .critical
    }

    /// The label sets that identify this message's alerts; some label values may be empty.
    ///
    /// Release 0.2.0 used fewer labels and a one-year expiry, so a recovery resolves that set too.
    fileprivate var labelSets: [[String: String]] {
        let basic = [
            "alertname": "rota-" + (alert?.kind.rawValue ?? "message"), "tenant": tenant,
            "job": job, "incident": thread,
        ]
        guard let alert, alert.since != nil else { return [basic] }
        let routing = [
            "severity": severity.rawValue, "cluster": alert.cluster, "owner": alert.owner,
        ]
        let all = basic.merging(routing) { own, _ in own }
            .merging(alert.labels.sorted().compactMap(Self.label)) { first, _ in first }
        return alert.isRecovery ? [all, basic] : [all]
    }

    /// Splits a job label such as `team=shop` or `team:shop`; a bare word gets the value `true`.
    ///
    /// - Returns: `nil` if the name is invalid or reserved in Prometheus.
    private static func label(_ word: String) -> (String, String)? {
        guard let match = word.wholeMatch(of: #/([A-Za-z_][A-Za-z0-9_]*)(?:[=:](.+))?/#),
            match.1.utf8.allSatisfy({ $0 < 0x80 }), !word.hasPrefix("__")
        else { return nil }
        return (String(match.1), String(match.2 ?? "true"))
    }
}
