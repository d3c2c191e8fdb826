// Counts of the requests refused to programs, kept for operators to see.

package import Vocabulary
internal import Synchronization

/// How often the requests for one job or app were refused, and why the newest was.
///
/// The sender may never try again, so they are listed until somebody acknowledges them.
package struct RefusedRequests: Equatable, Sendable {
    package enum Source: String, CaseIterable, Sendable {
        /// A webhook request with valid credentials that could not be kept as a failed timer.
        case webhook
        /// A request in which an externally run job reports its start or result.
        case ping
        /// A request in which an application's code defines its jobs.
        case declaration
    }

    package let source: Source
    package let tenant: String
    /// The job's name, or the app's name for a declaration.
    package let subject: String
    package fileprivate(set) var count = 1
    package let reason: Reason
    package let at: Instant

    var value: Value {
        [
            "source": .string(source.rawValue), "tenant": .string(tenant),
            "subject": .string(subject),
            "count": .of(count), "reason": reason.asValue, "at": .of(at),
        ]
    }

    var key: String { source.key(of: subject, in: tenant) }
    /// The common prefix of the keys of its tenant and source.
    var group: String { source.key(of: "", in: tenant) }

    /// The job's key; `nil` for a declaration.
    package var job: ObjectKey? {
        source == .declaration ? nil : ObjectKey(tenant: tenant, kind: .job, name: subject)
    }

    /// Adds up both counts, keeping the reason and time of the newer refusal.
    func adding(_ other: Self?) -> Self {
        guard let other else { return self }
        var sum = other.at > at ? other : self
        sum.count = count + other.count
        return sum
    }
}

extension RefusedRequests {
    init?(_ stored: Value) {
        guard let source = Source(rawValue: stored.text("source")), let at = stored["at"]?.instant,
            let reason = stored["reason"].flatMap(Reason.init(decoding:))
        else { return nil }
        let (tenant, subject) = (stored.text("tenant"), stored.text("subject"))
        self.init(source: source, tenant: tenant, subject: subject, reason: reason, at: at)
        count = stored.count("count") ?? 1
    }
}

extension RefusedRequests.Source {
    /// The most subjects tracked per tenant; only apps need a limit, as clients choose their names.
    var subjectLimit: Int? { self == .declaration ? TenantLimit.apps.count : nil }

    func key(of subject: String, in tenant: String) -> String {
        LedgerKind.refusedRequests.key("\(tenant) \(rawValue) \(subject)")
    }
}

/// Adds up refusals in memory, so that a flood of them costs the store no more than a few do.
final class RejectionTally: Sendable {
    typealias Entry = PendingCounts<RefusedRequests>
    typealias Batch = Entry.Batch

    private let writer = CountWriter()
    /// The unsaved counts, by group and subject.
    private let entries = Mutex<[String: [String: Entry]]>([:])

    func add(_ refused: RefusedRequests) {
        entries.withLock { entries in
            let former = entries[refused.group]?[refused.subject]
            let count = entries[refused.group]?.count ?? 0
            guard former != nil || count < (refused.source.subjectLimit ?? .max) else { return }
            let entry = modified(former ?? Entry()) { $0.unsent = refused.adding($0.unsent) }
            entries[refused.group, default: [:]][refused.subject] = entry
        }
    }

    /// Returns one batch per subject, and keeps returning it until it is passed to `markSaved`.
    func pendingBatches() -> [Batch] {
        entries.withLock { entries in
            entries = entries.filter { !$1.isEmpty }.mapValues { group in
                group.mapValues { entry in modified(entry) { $0.prepareBatch(by: writer) } }
            }
            return entries.values.flatMap { $0.values.compactMap(\.sent) }
        }
    }

    func markSaved(_ saved: [Batch]) {
        entries.withLock { entries in
            for refused in saved.map(\.counts) {
                var entry = entries[refused.group]?[refused.subject] ?? Entry()
                entry.markSaved()
                entries[refused.group]?[refused.subject] = entry.isEmpty ? nil : entry
            }
        }
    }
}
