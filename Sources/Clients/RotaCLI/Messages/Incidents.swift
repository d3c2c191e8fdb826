// Commands that list, show and acknowledge open incidents.

internal import API
internal import ClusterAccess
internal import Messages
internal import Vocabulary

/// Commands about incidents, each of which is one ongoing problem, such as a failing job.
struct Incidents: CommandHandler {
    static let incident = Noun.incident.argument(
        "The incident's id, or the name of a job or node for all of its incidents"
    )
    static let start = TimeOption.since("Only incidents that began since this time, such as 2h")
    /// The options `--for` and `--until`, which set how long an acknowledgement lasts.
    static let term = PeriodOptions(defaultValue: "1d")

    let session: Session

    func list() async throws(Failure) {
        let since = try session.time(Self.start)
        let all = try await api.list(Endpoints.incidents()).filter { $0.since >= (since ?? .epoch) }
        // Machine-readable output and filters need ungrouped incidents.
        let isGrouped = format == .table && !given.has(RowFilter.option)
        // A job's further incidents get no row, and appear in the column ALSO of its first one.
        let ids = Set(isGrouped ? all.map(\.id) : [])
        func isListedUnderAnother(_ incident: Encoded<IncidentView>) -> Bool {
            incident.listedAs.map(ids.contains) == true
        }
        let others = Dictionary(grouping: all.filter(isListedUnderAnother), by: \.listedAs)
        var columns = columns(times.relative)
        if session.settings.cluster.tenant == "*" {
            columns.insert(ListColumn(.fixed("TENANT")) { $0.tenant }, at: 1)
        }
        if !others.isEmpty {
            let also = ListColumn<IncidentView>(.fixed("ALSO")) {
                others[$0.id]?.map(\.kind.text).sorted().joined(separator: ", ")
            }
            columns.insert(also, at: columns.count - 1)
        }
        try session.list(
            all.filter { !isListedUnderAnother($0) },
            in: columns,
            ifEmpty: since == nil
                ? "No incident is open." : "No open incident began after the time in --since."
        )
    }

    func show() async throws(Failure) {
        let word = given.value(Self.incident)
        let incidents = try await incidents(calledBy: word)
        guard let first = incidents.first else { throw Noun.incident.missing(word) }
        let document =
            incidents.count == 1
            ? format.text(of: first.value, as: [first.title])
            : format.text(ofAll: incidents, as: \.title)
        let pages = incidents.map {
            facts(of: $0.content).text(styler: styler, fitting: session.outputWidth)
        }
        session.print(document ?? pages.joined(separator: "\n"))
    }

    func acknowledge() async throws(Failure) {
        let body = try Silences(session: session).request(for: Self.term)
        let word = given.value(Self.incident)
        let open = try await incidents(calledBy: word)
        // A just-resolved incident is not listed but may still exist, so try `word` as its id.
        let wanted =
            open.isEmpty ? [(id: word, about: "")] : open.map { ($0.id, " of \($0.subject)") }
        var report = ChangeReport(of: wanted.count, session)
        defer { report.finish() }
        for (id, about) in wanted {
            let silence = try await api.change(Endpoints.acknowledge(id, body: body)).response
            let end = times.inFull(silence.until)
            report.add(
                "incident/\(id)\(about) is acknowledged until \(end)",
                object: silence.value,
                as: silence.title
            )
        }
    }

    /// Returns the open incidents whose id, or the name of whose job or node, is `word`.
    private func incidents(calledBy word: String) async throws(Failure) -> [Encoded<IncidentView>] {
        try await api.list(Endpoints.incidents()).filter { [$0.id, $0.subject].contains(word) }
    }

    private func columns(_ time: @escaping TimeText.Formatter) -> [ListColumn<IncidentView>] {
        [
            ListColumn(.fixed("INCIDENT")) { $0.id },
            ListColumn(.fixed("KIND").of(Incident.Kind.allCases.map(\.word))) { incident in
                (incident.silence == nil ? StateSign.bad : .ended).cell(incident.kind.text)
            },
            ListColumn(.fixed("SUBJECT")) { Cell($0.subject, .bold) },
            ListColumn(.optional("SINCE")) { time($0.since) },
            ListColumn(.optional("SILENCED BY")) { $0.silence?.author },
            ListColumn(.elastic("REASON")) { $0.reason },
        ]
    }

    private func facts(of incident: IncidentView) -> FactSheet {
        var facts = FactSheet(columns(times.inFull), of: incident)
        facts.add("silenced until", (incident.silence?.until).map(times.inFull))
        if incident.isUnstable {
            facts.add("unstable", "the incident keeps resolving and reopening")
        }
        facts.add("healthy since", incident.healthySince.map(times.inFull))
        if incident.isPaused {
            facts.add("paused", "no reminders are sent, and it does not escalate")
        }
        if let cause = incident.cause {
            facts.add("explained by", "incident/\(cause), whose alert covers this one")
        }
        facts.add("occurrences", "\(incident.count)")
        for (name, value) in incident.facts.sorted(by: { $0.key < $1.key })
        where name != Incident.reasonFact {
            facts.add(name == "instant" ? "due" : name, times.formatIfTimestamp(value))
        }
        for listener in incident.notified {
            facts.add("alert for", "\(listener.summary), \(times.inFull(listener.since))")
        }
        for listener in incident.unnotified { facts.add("alert for", listener.summary) }
        let outages = [Incident.nodesSubject, Incident.storeSubject]
        if !incident.notified.isEmpty {
            facts.add("delivery", "rota message list")
        } else if incident.unnotified.isEmpty, !outages.contains(incident.subject) {
            facts.add("alert for", Cell("nobody", .warning))
        }
        return facts
    }
}

extension IncidentView: Titled {
    var title: String { "incident/\(id)" }
}

extension IncidentView.Listener {
    fileprivate var summary: String {
        (recipient.isEmpty ? "" : "\(recipient) on ") + "channel/\(channel) by policy/\(policy)"
    }
}
