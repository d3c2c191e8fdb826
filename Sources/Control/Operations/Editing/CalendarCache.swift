// Calendars as this member's copy of the list has them, read once for each state.

package import CronEval
package import JobList
internal import LockLease
internal import Manifests
package import Vocabulary

/// Reads calendars for whoever works out when jobs are due, and finds the jobs that go by one.
package actor CalendarCache {
    private static let limit = 1_000
    private static let pageSize = 1_000
    /// How a stored job that goes by a calendar says so.
    private static let mark = Array("\"calendar\"".utf8)

    private let replica: Replica
    private var kept: [ObjectKey: (digest: Digest, calendar: DatedCalendar)] = [:]

    package init(replica: Replica) {
        self.replica = replica
    }

    /// The calendars of `use`, by name; one that is not there or cannot be decoded is left out.
    package func all(
        of use: CalendarUse,
        in tenant: String
    ) async throws(Problem) -> [String: DatedCalendar] {
        var found: [String: DatedCalendar] = [:]
        for name in use.names {
            let key = ObjectKey(tenant: tenant, kind: .calendar, name: name)
            guard let record = try await replica.object(key) else { continue }
            if let known = kept[key], known.digest == record.digest,
                known.calendar.since == record.createdAt
            {
                found[name] = known.calendar
            } else if let calendar = ifValid({ try CalendarDocument.decode(record) }) {
                if kept.count >= Self.limit { kept.removeAll() }
                kept[key] = (record.digest, calendar)
                found[name] = calendar
            }
        }
        return found
    }

    /// The calendars of a job's present and past schedules, by name.
    package func all(
        of job: Job,
        in tenant: String
    ) async throws(Problem) -> [String: DatedCalendar] {
        var found: [String: DatedCalendar] = [:]
        for use in Set(job.stretches.compactMap(\.rules.calendar)) {
            found.merge(try await all(of: use, in: tenant)) { $1 }
        }
        return found
    }

    /// The jobs that go by the calendar, in the order of their names.
    ///
    /// - Complexity: O(jobs of the tenant); only those that go by any calendar are read.
    package func jobs(
        using key: ObjectKey
    ) async throws(Problem) -> [(name: String, use: CalendarUse)] {
        var users: [(name: String, use: CalendarUse)] = []
        var after: ObjectKey?
        while true {
            let page = try await replica.page(
                of: .job,
                in: key.tenant,
                after: after,
                limit: Self.pageSize
            )
            for record in page where record.body.contains(Self.mark) {
                // One that cannot be read may still say which calendar it goes by.
                guard let use = JobDocument.salvage(record.body)?.job.spec.rules.calendar,
                    use.names.contains(key.name)
                else { continue }
                users.append((record.key.name, use))
            }
            guard let last = page.last else { return users }
            after = last.key
        }
    }
}

extension CalendarCache {
    /// A calendar that jobs take as `only` cannot have periods.
    ///
    /// `others`: Jobs of the same request, which are checked by themselves.
    func checkPeriods(
        of spec: CalendarSpec,
        _ key: ObjectKey,
        besides others: Set<String> = [],
        pointer: String
    ) async throws(Problem) {
        guard !spec.calendar.periods.isEmpty else { return }
        let users = try await jobs(using: key)
            .filter { $0.use.only == key.name && !others.contains($0.name) }.map(\.name)
        guard let first = users.first else { return }
        let more = users.count > 1 ? users.count - 1 : nil
        throw Refusals.edits.calendarNeedsWholeDays(first, more, key.name).at(pointer)
    }
}
