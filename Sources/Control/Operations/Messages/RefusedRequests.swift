// What was refused to a program, kept for a person to see.

package import Vocabulary
internal import Synchronization

/// How often the requests for one job or app were refused, and why the newest was.
///
/// The sender may never try again, so they are listed until somebody acknowledges them.
package struct RefusedRequests: Equatable, Sendable {
    package enum Source: String, CaseIterable, Sendable {
        case webhook
        /// Anybody can send one, so it is only counted.
        case unverifiedWebhook = "unverified-webhook"
        case ping
        case declaration
    }

    package let source: Source
    package let tenant: String
    /// The name of the job; of a declaration, that of the app.
    package let subject: String
    package fileprivate(set) var count = 1
    package let reason: Reason
    package let at: Instant

    package init(
        _ source: Source,
        for subject: String,
        in tenant: String,
        _ reason: Reason,
        at: Instant
    ) {
        self.source = source
        self.tenant = tenant
        self.subject = subject
        self.reason = reason
        self.at = at
    }

    init?(_ stored: Value) {
        guard let source = Source(rawValue: stored.text("source")), let at = stored["at"]?.instant,
            let reason = stored["reason"].flatMap(Reason.init(decoding:))
        else { return nil }
        self.init(source, for: stored.text("subject"), in: stored.text("tenant"), reason, at: at)
        count = stored.count("count") ?? 1
    }

    var value: Value {
        [
            "source": .string(source.rawValue), "tenant": .string(tenant),
            "subject": .string(subject),
            "count": .of(count), "reason": reason.asValue, "at": .of(at),
        ]
    }

    var key: String { source.key(of: subject, in: tenant) }

    /// `nil` for a declaration.
    package var job: ObjectKey? {
        source == .declaration ? nil : ObjectKey(tenant: tenant, kind: .job, name: subject)
    }

    func adding(_ other: Self?) -> Self {
        guard let other else { return self }
        var sum = other.at > at ? other : self
        sum.count = count + other.count
        return sum
    }
}

extension RefusedRequests.Source {
    func key(of subject: String, in tenant: String) -> String {
        let kind: LedgerKind = self == .unverifiedWebhook ? .unverifiedRequests : .refusedRequests
        return kind.key("\(tenant) \(rawValue) \(subject)")
    }
}

/// Adds up refusals in memory, so that a flood of them costs the store no more than a few do.
final class RefusalTally: Sendable {
    /// Of one tenant and source, for so many jobs or apps; the same holds in the store.
    static let subjectLimit = 100

    private let pending = Mutex<[String: [String: RefusedRequests]]>([:])

    func add(_ refused: RefusedRequests) {
        let group = refused.source.key(of: "", in: refused.tenant)
        pending.withLock { pending in
            let former = pending[group]?[refused.subject]
            guard former != nil || pending[group]?.count ?? 0 < Self.subjectLimit else { return }
            pending[group, default: [:]][refused.subject] = refused.adding(former)
        }
    }

    /// By the common prefix of their keys.
    func take() -> [String: [RefusedRequests]] {
        pending.withLock { exchange(&$0, with: [:]) }.mapValues { Array($0.values) }
    }
}
