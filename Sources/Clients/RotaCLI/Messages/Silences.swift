// Commands that suppress alerts for a period.

internal import API
internal import CommandTable
internal import Messages
internal import Vocabulary

/// Commands for silences, which mute the alerts of a job, a node or an acknowledged incident.
struct Silences: CommandHandler {
    static let id = Noun.silence.argument("The silence's id, as shown by silence list")
    static let subject = Noun.job.argument(
        ObjectNoun.selectionHelp + "; also nodes",
        count: .several
    )
    /// The options `--from`, `--until` and `--for`, which set when the silence starts and ends.
    static let term = PeriodOptions(defaultValue: "1h", allowsLaterStart: true)
    static let reason = Option.reason("The reason for silencing the alerts")

    let session: Session

    func list() async throws(Failure) {
        let silences = try await api.list(Endpoints.silences())
        let columns = try await columns(for: silences, times.relative)
        try session.list(silences, in: columns, ifEmpty: "Nothing is silenced.")
    }

    func show() async throws(Failure) {
        let silence = try await api.find(.silence, given.value(Self.id), in: Endpoints.silences())
        let facts = FactSheet(try await columns(for: [silence], times.inFull), of: silence.content)
        session.print(silence.value, as: silence.title, facts: facts)
    }

    func add() async throws(Failure) {
        var body = SilenceRequest()
        let words = given.values(Self.subject)
        if let word = words.first(where: { $0.contains(",") }) {
            throw .usage(
                "\(word.quoted) contains a comma. Give each name as an argument of its own"
            )
        }
        body.subject = words.joined(separator: ",")
        body.start = try session.start(of: Self.term)
        body.quiet = try request(for: Self.term, from: body.start)
        var unmatched: [String] = []
        for word in words where try await !matchesAnything(word) { unmatched.append(word) }
        // Only an unmatched plain name is an error; a pattern or label may match future jobs.
        if let name = unmatched.first(where: {
            !NamePattern($0).hasWildcard && JobSelector([$0]).isByName
        }) {
            throw Failure(.notFound, "There is no job or node \(name.quoted)")
        }
        let silence = try await api.change(Endpoints.addSilence(body: body)).response
        let end = times.inFull(silence.until)
        let start = silence.start.map { "from \(times.inFull($0)) " } ?? ""
        let jobs = words.allSatisfy(JobSelector.isName) ? nil : silence.selection
        let selected = jobs.flatMap { $0.count > 0 ? "; it selects \($0.text)" : nil } ?? ""
        let done = "\(silence.title) of \(body.subject) lasts \(start)until \(end)\(selected)"
        session.report(done, silence)
        for word in unmatched { session.warn("No job or node currently matches \(word.quoted).") }
    }

    func remove() async throws(Failure) {
        let id = given.value(Self.id)
        try await session.requireExisting(.silence, called: id)
        try await session.delete("silence/\(id)", by: Endpoints.endSilence(id))
    }

    func request(
        for term: PeriodOptions,
        from start: Instant? = nil
    ) throws(Failure) -> QuietRequest {
        var quiet = QuietRequest()
        quiet.length = try session.end(of: term, from: start).map((start ?? times.now).duration)
        quiet.reason = given.text(Self.reason) ?? ""
        return quiet
    }

    /// Whether `subject` currently matches the store, a job, a node or an incident's subject.
    private func matchesAnything(_ subject: String) async throws(Failure) -> Bool {
        let selector = JobSelector([subject])
        let term = (selector.excluded + selector.included)[0]  // Its only term, negated or not.
        if term.matches(.init(Incident.storeSubject)) { return true }
        let query = JobsQuery(containing: term.pattern?.literal)
        let matches = { (job: JobView) in term.matches(job.candidate) }
        let jobs = try await api.list(Endpoints.jobs(query: query), limit: 1, keeping: matches)
        guard jobs.isEmpty else { return true }
        // Not every token may list nodes, and an incident may outlive its subject.
        let nodes =
            await ifAvailable { try await api.list(Endpoints.nodes()).map(\.name.text) }
            ?? []
        let incidentSubjects = try await api.list(Endpoints.incidents()).map(\.subject)
        return (nodes + incidentSubjects).contains { term.matches(.init($0)) }
    }

    /// Returns the columns, looking up each acknowledgement's subject by its incident id.
    private func columns(
        for silences: [Encoded<SilenceView>],
        _ time: @escaping TimeText.Formatter
    ) async throws(Failure) -> [ListColumn<SilenceView>] {
        let needsIncidents = silences.contains { $0.incident != nil }
        let incidents = needsIncidents ? try await api.list(Endpoints.incidents()) : []
        let subjects = Dictionary(incidents.map { ($0.id, $0.subject) }) { first, _ in first }
        return [
            ListColumn(.fixed("SILENCE")) { $0.id },
            ListColumn(.fixed("SUBJECT")) { $0.subject ?? $0.incident.flatMap { subjects[$0] } },
            ListColumn(.fixed("INCIDENT")) { $0.incident },
            ListColumn(.fixed("FROM")) { $0.start.map(time) },
            ListColumn(.fixed("UNTIL")) { time($0.until) }, ListColumn(.fixed("BY")) { $0.author },
            ListColumn(.elastic("REASON")) { $0.reason },
        ]
    }
}

extension SilenceView: Titled {
    var title: String { "silence/\(self.id)" }
}
