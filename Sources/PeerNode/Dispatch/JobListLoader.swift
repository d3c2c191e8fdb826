// Loading of the whole job list into the scheduler's index, from the replica's columns.

package import JobList
internal import Manifests
internal import Platform
package import Scheduler
internal import Vocabulary

/// Reads all calendars and the columns of all jobs, and hands them to the holder.
struct JobListLoader: Sendable {
    private static let pageLimit = 20_000

    private let replica: Replica
    private let consumer: any JobListConsumer
    private let log: DaemonLog

    init(replica: Replica, consumer: any JobListConsumer, log: DaemonLog) {
        self.replica = replica
        self.consumer = consumer
        self.log = log
    }

    /// Loads the job list, and returns the revision from which to follow its changes.
    ///
    /// Objects from an earlier load that are no longer in the job list are removed.
    func load() async throws(ReplicaError) -> Revision {
        let began = SystemClock.monotonic
        // Changes made during the load are delivered again by the feed.
        let start = await replica.position().revision
        try await loadCalendars()
        let count = try await loadJobs()
        let seconds = began.duration(to: SystemClock.monotonic).inSeconds
        log.info(
            "list.loaded",
            ["revision": "\(start)", "jobs": "\(count)", "seconds": "\(seconds)"]
        )
        return start
    }

    /// Loads all calendars, which must precede the jobs that refer to them.
    private func loadCalendars() async throws(ReplicaError) {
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
            let entries = records.compactMap { CalendarEntry($0, log: log) }
            found.formUnion(entries.map(\.name))
            await consumer.load(entries)
        }
        await consumer.removeCalendars(allBut: found)
    }

    private func loadJobs() async throws(ReplicaError) -> Int {
        let counts = try await ListColumns.read(from: replica, limit: Self.pageLimit) { page in
            await consumer.load(page)
        }
        if counts.unreadable > 0 {
            log.error("jobs.unreadable", ["count": "\(counts.unreadable)"])
        }
        return counts.read
    }
}

/// Reads the replica's job columns as pages for the scheduler.
package enum ListColumns {
    /// Passes all jobs of `replica` to `take`, in pages of up to `limit`.
    ///
    /// - Returns: How many were read, and how many this release cannot read.
    package static func read(
        from replica: Replica,
        limit: Int,
        _ consume: (JobPage) async -> Void
    ) async throws(ReplicaError) -> (read: Int, unreadable: Int) {
        var numbering = OutlineNumbering()
        var counts = (read: 0, unreadable: 0)
        var isFirst = true
        var next = try await entries(of: replica, from: 0, limit: limit, known: []).get()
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
            async let nextPage = entries(of: replica, from: rows.next, limit: limit, known: known)
            await consume(page)
            next = try await nextPage.get()
            isFirst = false
        }
        return counts
    }

    private static func entries(
        of replica: Replica,
        from start: Int64?,
        limit: Int,
        known: Set<Int64>
    ) async -> Result<EntryPage?, ReplicaError> {
        guard let start else { return .success(nil) }
        do throws(ReplicaError) {
            return .success(try await replica.entries(from: start, limit: limit, known: known))
        } catch { return .failure(error) }
    }

    private static func others(
        _ uids: [UID],
        in replica: Replica
    ) async throws(ReplicaError) -> [JobEntry] {
        var entries: [JobEntry] = []
        for uid in uids {
            guard let record = try await replica.record(uid: uid),
                let job = ifValid({ try JobDocument.decodeBody(record.body) })
            else { continue }
            entries.append(
                JobEntry(
                    uid: uid,
                    name: record.key,
                    revision: record.revision,
                    job: job,
                    createdAt: record.createdAt
                )
            )
        }
        return entries
    }
}

/// Numbers outlines from 0 in the order in which they come.
private struct OutlineNumbering {
    private var indices: [Int64: Int] = [:]
    private var count = 0
    /// The replica's numbers of all outlines seen so far, readable or not.
    private(set) var known: Set<Int64> = []

    /// Fills `page`, and returns the number of rows omitted because they cannot be read.
    mutating func convert(_ rows: EntryPage, into page: inout JobPage) -> Int {
        for (number, outline) in rows.outlines.sorted(by: { $0.key < $1.key }) {
            known.insert(number)
            guard case .success(let outline) = outline else { continue }
            indices[number] = count
            count += 1
            page.outlines.append(outline)
        }
        page.rows.reserveCapacity(rows.entries.count)
        var leftOut = 0
        for entry in rows.entries {
            guard let number = entry.outline, let index = indices[number] else {
                leftOut += 1
                continue
            }
            page.rows.append(
                JobPage.Row(
                    uid: entry.uid,
                    outline: index,
                    revision: entry.revision,
                    createdAt: entry.createdAt
                )
            )
        }
        return leftOut
    }
}
