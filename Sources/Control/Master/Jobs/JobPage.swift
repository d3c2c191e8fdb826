// One page of the list of jobs.

internal import API
internal import Fields
internal import JobIndex
internal import Membership
internal import Gossip
internal import JobList
internal import Documents
internal import HTTPService
internal import LockLease
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// Serves `GET /v1/jobs`: finds the jobs, and reads all their runs in one store query.
///
/// It assembles the JSON of a ``JobListing`` manually, since the JSON of most jobs is cached.
struct JobPage {
    private typealias Found = (page: ListPage<ObjectRecord>, total: Int?)

    /// The most jobs scanned for one page of a text search (the query parameter `q`).
    ///
    /// If few of them match, the page is short but still has a cursor to the next one.
    private static let scanLimit = 5_000
    private static let fields = JobView.table.names.filter { $0 != DryRunQuery.name }

    let master: MasterContext
    let call: Call
    let query: JobsQuery

    func response() async throws -> HTTPResponse {
        let limit = query.page.limit ?? 50
        let filter = try JobFilter(query.text)
        let revision = await master.replica.position().revision
        let found =
            query.search.needsAllJobs ? try await search(limit) : try await browse(filter, limit)
        let page = try await encoded(of: found.page)
        var listing = JobListing()
        listing.next = page.next
        listing.more.list.revision = revision
        listing.more.total = found.total
        // The items are the listing's first field, so the first closing bracket is theirs.
        let frame = JSON.bytes(listing.value)
        let start = frame.prefix { $0 != UInt8(ascii: "]") }
        var bytes = Array(start)
        for (index, text) in page.items.enumerated() {
            if index > 0 { bytes += ",".utf8 }
            bytes += text
        }
        bytes += frame[start.endIndex...] + [0x0A]  // The body ends with a newline.
        return HTTPResponse(bytes, type: "application/json")
    }

    /// Lists jobs in name order, directly from this master's replica.
    private func browse(_ filter: JobFilter, _ limit: Int) async throws -> Found {
        var page = ListPage<ObjectRecord>(limit: limit)
        var after = ListCursor.key(query.page, call, .job)  // The last job that was examined.
        var scanned = 0
        reading: while scanned < Self.scanLimit {
            let records = try await master.replica.page(
                of: .job,
                in: call.listedTenant,
                within: call.filter,
                after: after,
                limit: limit + 1
            )
            guard !records.isEmpty else { return (page, nil) }
            for record in records {
                if filter.matches(record) {
                    let cursor = ListCursor.text(record.key, call)
                    guard page.add(record, bytes: record.body.count, cursor: cursor) else {
                        break reading
                    }
                }
                after = record.key
            }
            scanned += records.count
        }
        page.next = after.map { ListCursor.text($0, call) }
        return (page, nil)
    }

    /// Filters and sorts all jobs in the in-memory index, in O(jobs).
    private func search(_ limit: Int) async throws -> Found {
        let now = master.clock.now
        var terms = try JobQuery(query.search.filter ?? "", at: now)
        if let text = query.text { terms.require(text: text) }
        var selection = try JobSelection(
            sort: query.search.sort ?? JobOrder.name.rawValue,
            cursor: query.page.cursor,
            limit: limit
        )
        try await master.forEachJob(
            matching: terms,
            in: call.listedTenant,
            within: call.filter,
            for: selection.order
        ) {
            selection.add($0)
        }
        var page = ListPage<ObjectRecord>(next: selection.next)
        for (key, cursor) in zip(selection.keys, selection.cursors) {
            guard let record = try await master.replica.object(key), !record.isDeleted else {
                continue
            }
            guard page.add(record, bytes: record.body.count, cursor: cursor) else { break }
        }
        return (page, selection.total)
    }

    /// The JSON of as many `jobs` as fit on the page once their status and runs are added.
    private func encoded(of jobs: ListPage<ObjectRecord>) async throws -> ListPage<[UInt8]> {
        let paths: [ArraySlice<String>] = (query.search.fields ?? []).map {
            $0.split(separator: ".").map(String.init)[...]
        }
        if let wrong = paths.first(where: { !Self.fields.contains($0.first ?? "") }) {
            throw Problems.routes.noSuchJobField((wrong.first ?? "").escapingInvisibles)
        }
        let viewer = JobViewer(master: master, viewer: call.principal, detail: query.search.detail)
        var encoded = ListPage<[UInt8]>(next: jobs.next)
        guard !jobs.items.isEmpty else { return encoded }
        let recent = try await master.recentRuns(of: jobs.items, count: viewer.runCount)
        let now = master.clock.now
        let scheduleCursors = try await master.store.cursors(of: jobs.items.map(\.uid))
        for (record, cursor) in zip(jobs.items, jobs.cursors) {
            let decidedThrough = scheduleCursors[record.uid]
            let isFullView = paths.isEmpty && !call.filter.isLimited
            let isDecidedAhead = decidedThrough?.isAhead(of: now) ?? false
            let isCacheable = isFullView && !isDecidedAhead
            let source = JobJSONCache.Source(
                revision: record.revision,
                runs: recent.runs[record.uid] ?? [],
                lost: recent.lost,
                runCount: viewer.runCount,
                language: viewer.detail.wording.language
            )
            if isCacheable,
                let known = master.jobJSONCache.text(of: record.uid, from: source, at: now)
            {
                guard encoded.add(known, bytes: known.count, cursor: cursor) else { break }
                continue
            }
            let view = try await viewer.view(record, recent, cursor: decidedThrough, at: now)
            let bytes = JSON.bytes(paths.isEmpty ? view.value : view.value.keeping(paths))
            if isCacheable {
                master.jobJSONCache.store(bytes, view, of: record.uid, from: source, at: now)
            }
            guard encoded.add(bytes, bytes: bytes.count, cursor: cursor) else { break }
        }
        return encoded
    }
}

extension MasterContext {
    func recentRuns(of jobs: [ObjectRecord], count: Int) async throws -> RecentRuns {
        try await store.recentRuns(of: jobs.map(\.uid), count: max(1, count), at: clock.now)
    }

    /// Each job's last run, from the cache or else the store; `jobs` has a dictionary per tenant.
    func lastRuns(of jobs: [[String: JobSummary]]) async throws -> [UID: LastRuns.Run?] {
        try await lastRuns.all(
            of: jobs,
            hasAllEvents: gossip.members.lacking(.runEvents).isEmpty,
            at: clock.now
        )
    }
}

extension Value {
    /// A copy with only the fields that `paths` select; an empty path selects the whole value.
    fileprivate func keeping(_ paths: [ArraySlice<String>]) -> Value {
        guard let members = object, !paths.contains(where: \.isEmpty) else { return self }
        var kept: [String: Value] = [:]
        for (name, paths) in Dictionary(grouping: paths, by: { $0[$0.startIndex] }) {
            kept[name] = members[name]?.keeping(paths.map { $0.dropFirst() })
        }
        return .object(kept)
    }
}
