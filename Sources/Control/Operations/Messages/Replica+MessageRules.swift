// Reads alert settings and single jobs from the replica.

package import CronEval
internal import Documents
package import JobList
internal import Manifests
package import Messages
package import Vocabulary

extension Replica {
    /// The channels, templates and alert policies of `tenant`, or of all tenants if it is `nil`.
    package nonisolated func messageRules(of tenant: String?) async throws -> MessageRules {
        var rules = MessageRules()
        for kind in ManifestKind.allCases.filter(\.isMessageRule).map(\.objectKind) {
            var last: ObjectKey?
            repeat {
                let page: [ObjectRecord]
                do throws(ReplicaError) {
                    page = try await records(kind: kind, tenant: tenant, after: last, limit: 500)
                } catch { throw Problems.edits.listUnreadable("\(error)") }
                for record in page {
                    let body = JSON.parseIfValid(record.body) ?? .null
                    rules.add(record.key, body: body, created: record.createdAt)
                }
                last = page.last?.key
            } while last != nil
        }
        return rules
    }

    /// The object `uid` in this member's replica, with errors converted to `Problem`.
    package nonisolated func object(uid: UID) async throws -> ObjectRecord? {
        try await record(uid: uid)
    }

    /// The spec of the job `uid`; `nil` if it is gone.
    package nonisolated func jobSpec(of uid: UID) async throws -> JobSpec? {
        try await object(uid: uid).flatMap { JobDocument.salvage($0.body)?.job.spec }
    }
}

extension ZoneCatalog {
    /// A zone's UTC offset in seconds, for quiet hours; 0 if this host lacks the zone.
    package func offset(of name: String, at instant: Instant) -> Int {
        rules(named: name)?.offsetInSeconds(at: instant) ?? 0
    }
}
