// Loading of the replica, this node's copy of the job list, into the scheduler's index.

package import JobList
internal import Platform
package import Scheduler
internal import Vocabulary

extension JobListFollower {
    private static let pageLimit = 20_000

    /// Loads the job list, and returns the revision from which to follow its changes.
    ///
    /// Objects from an earlier load that are no longer in the job list are removed.
    func load() async throws -> Revision {
        let began = SystemClock.monotonic
        // Changes made during the load are delivered again by the feed.
        let start = await replica.position().revision
        try await loadCalendars()
        let (count, unreadable) = try await ListColumns.read(from: replica, limit: Self.pageLimit) {
            await consumer.update(.load($0))
        }
        if unreadable > 0 { log.error("jobs.unreadable", ["count": "\(unreadable)"]) }
        let seconds = began.duration(to: SystemClock.monotonic).inSeconds
        log.info(
            "list.loaded",
            ["revision": "\(start)", "jobs": "\(count)", "seconds": "\(seconds)"]
        )
        return start
    }

    /// Loads all calendars, which must precede the jobs that refer to them.
    private func loadCalendars() async throws {
        var found: Set<ObjectKey> = []
        var key: ObjectKey?
        while true {
            let records = try await replica.records(
                kind: .calendar,
                tenant: nil,
                after: key,
                limit: 1_000
            )
            guard let last = records.last else { break }
            key = last.key
            let entries = records.compactMap(calendar)
            found.formUnion(entries.map(\.name))
            await consumer.update(.loadCalendars(entries))
        }
        await consumer.removeCalendars(allBut: found)
    }
}

/// Reads the scheduling data of the replica's jobs in pages, without parsing each job's body.
package enum ListColumns {
    /// Passes all jobs of `replica` to `consume`, in pages of up to `limit`.
    ///
    /// - Returns: How many were read, and how many this release cannot read.
    package static func read(
        from replica: Replica,
        limit: Int,
        _ consume: (JobPage) async -> Void
    ) async throws -> (read: Int, unreadable: Int) {
        var numbering = OutlineNumbering()
        var counts = (read: 0, unreadable: 0)
        var isFirst = true
        @Sendable func entries(from start: Int64?, known: Set<Int64>) async throws -> EntryPage? {
            guard let start else { return nil }  // The previous page was the last.
            return try await replica.entries(from: start, limit: limit, known: known)
        }
        var next = try await entries(from: 0, known: [])
        while let rows = next {
            var page = JobPage(
                outlines: [],
                rows: [],
                others: try await others(rows.others, in: replica),
                total: rows.total,
                isFirst: isFirst,
                isLast: rows.next == nil
            )
            counts.unreadable += numbering.convert(rows, into: &page)
            counts.read += page.rows.count + page.others.count
            // The next page is read while the scheduler takes this one.
            let known = numbering.known
            async let nextPage = entries(from: rows.next, known: known)
            await consume(page)
            next = try await nextPage
            isFirst = false
        }
        return counts
    }

    /// Parses the jobs that have no compact row because their uids are not of the standard form.
    private static func others(_ uids: [UID], in replica: Replica) async throws -> [JobEntry] {
        var entries: [JobEntry] = []
        for uid in uids {
            guard let record = try await replica.record(uid: uid) else { continue }
            if let entry = ifValid({ try JobEntry(record) }) { entries.append(entry) }
        }
        return entries
    }
}

/// Numbers outlines, the scheduling settings that many jobs share, from 0 in order of arrival.
private struct OutlineNumbering {
    private var indices: [Int64: Int] = [:]
    private var count = 0
    /// The replica's numbers of all outlines seen so far, readable or not.
    private(set) var known: Set<Int64> = []

    /// Fills the empty `page`, and returns the number of rows omitted because they cannot be read.
    mutating func convert(_ rows: EntryPage, into page: inout JobPage) -> Int {
        for (number, outline) in rows.outlines.sorted(by: { $0.key < $1.key }) {
            known.insert(number)
            guard case .success(let outline) = outline else { continue }
            indices[number] = count
            count += 1
            page.outlines.append(outline)
        }
        page.rows.reserveCapacity(rows.entries.count)
        for entry in rows.entries {
            guard let number = entry.outline, let index = indices[number] else { continue }
            page.rows.append(
                JobPage.Row(
                    uid: entry.uid,
                    outline: index,
                    revision: entry.revision,
                    createdAt: entry.createdAt
                )
            )
        }
        return rows.entries.count - page.rows.count
    }
}
