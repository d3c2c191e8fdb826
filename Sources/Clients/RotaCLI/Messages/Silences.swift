// Commands that suppress alerts for a period.

internal import API
internal import CommandTable
internal import Manifests
internal import Messages
internal import Vocabulary

/// Commands for silences, including acknowledgements.
enum Silences {
    static let id = Noun.silence.argument("The silence's id, as shown by silence list")
    static let subject = Noun.job.argument("A job or node name; a trailing * matches any suffix")
    static let term = PeriodOptions(defaultValue: "1h", allowsLaterStart: true)
    static let reason = Option.text("reason", "TEXT", "Why")

    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        let silences = try await session.api.list(Endpoints.silences())
        try session.list(
            silences,
            as: \.title,
            ifEmpty: "Nothing is silenced.",
            columns: try await columns(for: silences, session.times.relative, session)
        )
        return .done
    }

    static func show(_ session: Session) async throws(Failure) -> ExitCode {
        let id = session.invocation.value(id)
        let silences = try await session.api.list(Endpoints.silences())
        guard let silence = silences.first(where: { $0.id == id }) else {
            throw Noun.silence.missing(id)
        }
        let columns = try await columns(for: [silence], session.times.inFull, session)
        session.print(
            silence.value,
            as: silence.title,
            facts: FactSheet(columns, of: silence.content)
        )
        return .done
    }

    static func add(_ session: Session) async throws(Failure) -> ExitCode {
        var body = SilenceRequest()
        body.subject = session.invocation.value(subject)
        body.start = try session.start(of: term)
        body.quiet = try request(for: term, from: body.start, session)
        let matchesAnything = try await matchesAnything(body.subject, session)
        // A pattern may be meant for jobs that do not exist yet.
        guard matchesAnything || body.subject.contains("*") else {
            throw Failure(.notFound, "There is no job or node \(body.subject.quoted)")
        }
        let silence = try await session.api.change(Endpoints.addSilence(body: body)).response
        let end = session.times.inFull(silence.until)
        let start = silence.start.map { "from \(session.times.inFull($0)) " } ?? ""
        session.report(
            "\(silence.title) of \(body.subject) lasts \(start)until \(end)",
            object: silence.value,
            as: silence.title
        )
        if !matchesAnything {
            session.warn("No job or node currently matches \(body.subject.quoted).")
        }
        return .done
    }

    static func remove(_ session: Session) async throws(Failure) -> ExitCode {
        let id = session.invocation.value(id)
        try await session.requireExisting(.silence, called: id)
        try await session.delete("silence/\(id)", by: Endpoints.endSilence(id))
        return .done
    }

    /// Returns the duration and reason of a silence, from the command's options.
    static func request(
        for term: PeriodOptions,
        from start: Instant? = nil,
        _ session: Session
    ) throws(Failure) -> QuietRequest {
        var quiet = QuietRequest()
        quiet.length = try session.end(of: term, from: start).map(
            (start ?? session.times.now).duration
        )
        quiet.reason = session.invocation.text(reason) ?? ""
        return quiet
    }

    /// Whether `subject` currently matches the store, a job, a node or an incident's subject.
    private static func matchesAnything(
        _ subject: String,
        _ session: Session
    ) async throws(Failure) -> Bool {
        if Incident.storeSubject.matchesPattern(subject) { return true }
        let alike = Endpoints.jobs(
            query: JobsQuery(containing: String(subject.prefix { $0 != "*" }))
        )
        let jobs = try await session.api.list(
            alike,
            limit: 1,
            keeping: { $0.head.name.matchesPattern(subject) }
        )
        guard jobs.isEmpty else { return true }
        // Not every token may list nodes, and an incident may outlive its subject.
        let nodes =
            await ifAvailable { try await session.api.list(Endpoints.nodes()).map(\.name.text) }
            ?? []
        let incidentSubjects = try await session.api.list(Endpoints.incidents()).map(\.subject)
        return (nodes + incidentSubjects).contains { $0.matchesPattern(subject) }
    }

    /// Returns the columns, looking up each acknowledgement's subject by its incident id.
    private static func columns(
        for silences: [Encoded<SilenceView>],
        _ time: @escaping TimeText.Formatter,
        _ session: Session
    ) async throws(Failure) -> [ListColumn<SilenceView>] {
        let needsIncidents = silences.contains { $0.incident != nil }
        let incidents = needsIncidents ? try await session.api.list(Endpoints.incidents()) : []
        let subjects = Dictionary(incidents.map { ($0.id, $0.subject) }) { first, _ in first }
        let beginning = ListColumn<SilenceView>(.fixed("FROM")) { $0.start.map(time) }
        return [
            ListColumn(.fixed("SILENCE")) { $0.id },
            ListColumn(.fixed("SUBJECT")) { $0.subject ?? $0.incident.flatMap { subjects[$0] } },
            ListColumn(.fixed("INCIDENT")) { $0.incident }, beginning,
            ListColumn(.fixed("UNTIL")) { time($0.until) }, ListColumn(.fixed("BY")) { $0.author },
            ListColumn(.elastic("REASON")) { $0.reason },
        ]
    }
}

extension SilenceView {
    /// The name that `-o name` prints.
    var title: String { "silence/\(id)" }
}
