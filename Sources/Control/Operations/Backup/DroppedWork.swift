// The work that a restore has dropped, which is listed until it is acknowledged.

package import Fields
package import Messages
package import Vocabulary
internal import Documents
internal import LockLease

/// The jobs of one tenant that lost waiting starts, scheduled times or incidents in a restore.
package struct DroppedWork: Document {
    enum Kind: String, CaseIterable {
        case waitingStarts = "waiting-starts"
        case scheduledTimes = "scheduled-times"
        case incidents

        func key(in tenant: String) -> String {
            LedgerKind.droppedWork.key(rawValue, in: tenant)
        }
    }

    /// The most job names shown.
    private static let nameLimit = 10

    package static let blank = Self()
    package static let table = FieldTable<Self>([
        Field(stored: "tenant", \.tenant, .anyText).markedRequired,
        Field(stored: "kind", \.kind, .enumeration).markedRequired,
        Field(stored: "since", \.since, .instant),
        Field(stored: "until", \.until, .instant),
        Field(stored: "jobs", \.jobs, .anyStrings),
    ])

    fileprivate var tenant = ""
    private var kind = Kind.waitingStarts
    /// When the backup was created and restored; runs due in between were skipped.
    private var since = Instant.epoch
    private var until = Instant.epoch
    /// The first names; one beyond `nameLimit` shows that there are more.
    private var jobs: [String] = []

    /// The topic of the incident that lists all that `tenant` has lost.
    package static func topic(in tenant: String) -> Incident.Topic {
        .init(.restore, "dropped-work", in: tenant)
    }

    /// The ledger removals to perform when `topic` is acknowledged.
    static func removals(for topic: Incident.Topic) -> [LedgerWrite] {
        guard topic == Self.topic(in: topic.tenant) else { return [] }
        return Kind.allCases.map { .remove($0.key(in: topic.tenant)) }
    }

    /// The entries that add `jobs` to those already recorded in `ledger`; idempotent.
    static func entries(
        _ kind: Kind,
        of jobs: [ObjectKey],
        during gap: (since: Instant, until: Instant) = (.epoch, .epoch),
        addedTo ledger: Ledger
    ) async throws -> [LedgerEntry] {
        var entries: [LedgerEntry] = []
        for (tenant, own) in Dictionary(grouping: jobs, by: \.tenant) {
            let key = kind.key(in: tenant)
            let former = try await ledger.value(key).flatMap { Self(complete: $0) } ?? blank
            var work = Self()
            work.tenant = tenant
            work.kind = kind
            work.since = gap.since
            // The jobs of earlier pages have been running since their page was restored.
            work.until = former.since == gap.since ? former.until : gap.until
            work.jobs = Array(Set(former.jobs + own.map(\.name)).sorted().prefix(nameLimit + 1))
            entries.append(LedgerEntry(key: key, value: JSON.bytes(work.encoded)))
        }
        return entries
    }

    fileprivate var reason: Reason {
        let names =
            jobs.prefix(Self.nameLimit).joined(separator: ", ")
            + (jobs.count > Self.nameLimit ? ", …" : "")
        return switch kind {
        case .waitingStarts: Reasons.overdue.droppedStarts(names)
        case .scheduledTimes: Reasons.overdue.droppedTimes(names, since, until)
        case .incidents: Reasons.overdue.droppedIncidents(names)
        }
    }
}

extension BackupService {
    /// Each tenant's unacknowledged losses from restores; empty while a restore is in progress.
    package func droppedWork() async throws -> [String: Reason] {
        let all = try await ledger.values(under: LedgerKind.droppedWork.prefix).compactMap {
            DroppedWork(complete: $0.value)
        }
        guard !all.isEmpty, try await editor.unfinishedRestore() == nil else { return [:] }
        return Dictionary(grouping: all, by: \.tenant).mapValues {
            Reasons.overdue.droppedByRestore($0.map(\.reason))
        }
    }
}
