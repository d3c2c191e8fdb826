// A job's past names, for reading statistics that are stored by name and day.

internal import API
internal import Fields
package import Vocabulary

/// A job's names over time, as far back as its versions are retained.
package struct NameHistory: Sendable {
    /// Slack for runs that are aggregated shortly after they end, by a member unaware of a rename.
    private static let margin = Duration.seconds(300)

    /// Oldest first.
    private var spans: [(name: String, since: Instant)]

    package init(_ first: String, since: Instant = .epoch) { spans = [(first, since)] }

    /// Records the name of the job's next version.
    package mutating func add(_ name: String, at time: Instant) {
        if name != spans.last?.name { spans.append((name, time)) }
    }

    /// The names under which the job's totals for `day` are stored.
    package func names(on day: CivilDate) -> Set<String> {
        // Without a rename, a job that was deleted and made again keeps its statistics.
        guard spans.count > 1 else { return Set(spans.map(\.name)) }
        let start = Instant(unixSeconds: day.daysSinceEpoch * 86_400)
        let earliest = start - Self.margin
        let latest = start + .seconds(86_400) + Self.margin
        let ends = spans.dropFirst().map(\.since) + [.endOfTime]
        return Set(zip(spans, ends).filter { $0.since < latest && $1 >= earliest }.map(\.0.name))
    }
}

extension JobService {
    /// Builds the name history of `job` by reading all its retained versions.
    package func nameHistory(of job: ObjectRecord) async throws -> NameHistory {
        var heads: [ObjectHead] = []
        try await editor.formerVersions(of: job.uid).forEach {
            heads.append(ObjectHead(lenient: $0))
        }
        heads.removeAll(where: \.name.isEmpty)
        var history = NameHistory(heads.first?.name ?? job.key.name, since: job.createdAt)
        for head in heads + [ObjectHead(job)] { history.add(head.name, at: head.updated) }
        return history
    }
}
