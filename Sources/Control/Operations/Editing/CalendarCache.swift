package import CronEval
package import JobList
internal import Manifests
package import Vocabulary

/// Decodes each version of the replica's calendars once, and finds the jobs that use a calendar.
package actor CalendarCache {
    private static let limit = 1_000
    /// The bytes that appear in the body of every job that uses a calendar.
    private static let calendarMarker = Array("\"calendar\"".utf8)

    private let replica: Replica
    private var cached: [ObjectKey: (digest: Digest, createdAt: Instant, calendar: DatedCalendar)] =
        [:]

    package init(replica: Replica) {
        self.replica = replica
    }

    /// The calendars of `use`, by name; one that is not there or cannot be decoded is left out.
    package func all(
        of use: CalendarUse,
        in tenant: String
    ) async throws -> [String: DatedCalendar] {
        var found: [String: DatedCalendar] = [:]
        for name in use.names {
            let key = ObjectKey(tenant: tenant, kind: .calendar, name: name)
            guard let record = try await replica.object(key) else { continue }
            if let known = cached[key], known.digest == record.digest,
                known.createdAt == record.createdAt
            {
                found[name] = known.calendar
            } else if let calendar = ifValid({ try CalendarDocument.decode(record) }) {
                if cached.count >= Self.limit { cached.removeAll() }
                cached[key] = (record.digest, record.createdAt, calendar)
                found[name] = calendar
            }
        }
        return found
    }

    /// The calendars of a job's present and past schedules, by name.
    package func all(of job: Job, in tenant: String) async throws -> [String: DatedCalendar] {
        var found: [String: DatedCalendar] = [:]
        for use in Set(job.periods.compactMap(\.rules.calendar)) {
            found.merge(try await all(of: use, in: tenant)) { $1 }
        }
        return found
    }

    /// The jobs that use the calendar, in name order.
    ///
    /// - Complexity: O(jobs of the tenant); only jobs that use some calendar are decoded.
    package func jobs(using key: ObjectKey) async throws -> [(name: String, use: CalendarUse)] {
        var users: [(name: String, use: CalendarUse)] = []
        try await replica.forEach(.job, in: key.tenant) { record in
            // `jobSpec` is lenient, since an invalid job may still name the calendar that it uses.
            guard record.body.contains(Self.calendarMarker),
                let use = record.jobSpec?.rules.calendar,
                use.names.contains(key.name)
            else { return }
            users.append((record.key.name, use))
        }
        return users
    }
}

extension CalendarCache {
    /// Refuses time ranges in a calendar used in a job's `calendar.only`, which needs whole days.
    ///
    /// `others` names the jobs of the same request, which are checked separately.
    func checkPeriods(
        of spec: CalendarSpec,
        _ key: ObjectKey,
        besides others: Set<String> = [],
        at pointer: String
    ) async throws {
        guard !spec.calendar.periods.isEmpty else { return }
        let users = try await jobs(using: key)
            .filter { $0.use.only == key.name && !others.contains($0.name) }.map(\.name)
        guard let first = users.first else { return }
        let more = users.count > 1 ? users.count - 1 : nil
        throw Problems.edits.calendarNeedsWholeDays(first, more, key.name).at(pointer + "/periods")
    }
}
