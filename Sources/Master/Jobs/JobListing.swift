// One page of the list of jobs.

internal import JobIndex
internal import Membership
internal import Gossip
internal import JobList
internal import Documents
internal import HTTPService
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// Answers `GET /v1/jobs`: finds the jobs, and asks the store once about the runs of them all.
struct JobListing {
    private struct Found {
        var records: [ObjectRecord] = []
        var next: String?
        var total: Int?
    }

    /// So many jobs are looked at for a page by `q`; where few match, it is short and has a `next`.
    private static let lookLimit = 5_000
    private static let fields =
        ["kind", "tenant", "name", "version", "spec", "unreadable"] + ObjectDocument.readOnlyFields

    let master: MasterParts
    let call: Call

    func answer() async throws(Problem) -> HTTPResponse {
        let limit = try call.number("limit", default: 50, in: 1...1_000)
        let filter = try JobFilter(call.request.parameter("q"))
        let isSearch =
            ["filter", "sort"].contains { call.request.parameter($0) != nil }
            || call.toggle("count")
        let revision = await master.replica.position().revision
        let found = isSearch ? try await search(limit) : try await browse(filter, limit)
        var rest: [String: Value] = ["next": .of(found.next), "rev": .string(revision.description)]
        rest["total"] = found.total.map { .of($0) }
        var bytes = Array(#"{"items":["#.utf8)
        for (index, text) in try await texts(of: found.records).enumerated() {
            if index > 0 { bytes += ",".utf8 }
            bytes += text
        }
        bytes += Array("],".utf8) + JSON.bytes(.object(rest)).dropFirst() + [0x0A]
        return HTTPResponse(
            status: 200,
            headers: [("Content-Type", "application/json")],
            body: .bytes(bytes)
        )
    }

    /// By name, straight from this master's copy.
    private func browse(_ filter: JobFilter, _ limit: Int) async throws(Problem) -> Found {
        var (found, after, looked) = (Found(), ListCursor.key(call, .job), 0)
        reading: while looked < Self.lookLimit {
            let page = try await master.replica.page(
                of: .job,
                in: call.listedTenant,
                after: after,
                limit: limit + 1
            )
            guard !page.isEmpty else { return found }
            for record in page {
                if filter.wants(record) {
                    guard found.records.count < limit else { break reading }
                    found.records.append(record)
                }
                after = record.key
            }
            looked += page.count
        }
        found.next = after.map { ListCursor.text($0, call) }
        return found
    }

    /// - Complexity: O(jobs), in memory.
    private func search(_ limit: Int) async throws(Problem) -> Found {
        let now = master.clock.now
        var query = try JobQuery(call.request.parameter("filter") ?? "", at: now)
        if let text = call.request.parameter("q") { query.demand(text: text) }
        var selection = try JobSelection(
            sort: call.request.parameter("sort") ?? "name",
            cursor: call.cursor,
            limit: limit
        )
        let jobs = try await master.upcoming.summaries(
            of: call.listedTenant,
            withNext: query.needsNext || selection.order == .next,
            at: now
        )
        let last =
            query.needsRuns || selection.order == .last ? try await master.lastRuns(of: jobs) : [:]
        var open = RunFilter()
        open.tenant = call.listedTenant
        let running = Dictionary(
            grouping: query.needsRuns ? try await master.openRuns(open) : [],
            by: \.key.job
        )
        for job in jobs.lazy.flatMap(\.values) {
            let facts = JobFacts(
                job: job,
                last: last[job.uid] ?? nil,
                running: running[job.uid]?.map(\.node) ?? []
            )
            if query.wants(facts) { selection.add(facts) }
        }
        var found = Found(next: selection.next, total: selection.total)
        for key in selection.keys {
            if let record = try? await master.replica.record(key), !record.isDeleted {
                found.records.append(record)
            }
        }
        return found
    }

    private func texts(of records: [ObjectRecord]) async throws(Problem) -> [[UInt8]] {
        let paths = call.words("fields").map { $0.split(separator: ".").map(String.init)[...] }
        if let wrong = paths.first(where: { !Self.fields.contains($0.first ?? "") }) {
            throw Problem(
                .badRequest,
                "A job has no field \((wrong.first ?? "").quoted).",
                hint: "fields=name,spec.schedule,status.next"
            )
        }
        let count = try call.number("runs", default: 0, in: 0...50)
        let language = try call.language()
        guard !records.isEmpty else { return [] }
        let recent = try await master.recentRuns(of: records, count: count)
        let now = master.clock.now
        var texts: [[UInt8]] = []
        for record in records {
            let source = JobTexts.Source(
                revision: record.revision,
                runs: recent.runs[record.uid] ?? [],
                lost: recent.lost,
                runCount: count,
                language: language
            )
            if paths.isEmpty,
                let known = master.jobTexts.text(of: record.uid, from: source, at: now)
            {
                texts.append(known)
                continue
            }
            let view = await JobRoutes(master: master).view(
                record,
                recent,
                runCount: count,
                in: language,
                at: now
            )
            let bytes = JSON.bytes(paths.isEmpty ? view : view.keeping(paths))
            if paths.isEmpty {
                master.jobTexts.keep(bytes, view, of: record.uid, from: source, at: now)
            }
            texts.append(bytes)
        }
        return texts
    }
}

extension MasterParts {
    func recentRuns(of jobs: [ObjectRecord], count: Int) async throws(Problem) -> RecentRuns {
        try await ask { store async throws(StoreError) in
            try await store.recentRuns(of: jobs.map(\.uid), count: max(1, count))
        }
    }

    func lastRuns(of jobs: [[String: JobSummary]]) async throws(Problem) -> [UID: LastRuns.Run?] {
        try await ask { _ async throws(StoreError) in
            try await lastRuns.all(of: jobs, isTold: gossip.members.lacking(.runEvents).isEmpty)
        }
    }
}

extension Value {
    /// Only the members at the ends of `paths`.
    fileprivate func keeping(_ paths: [ArraySlice<String>]) -> Value {
        guard let members = object, !paths.contains(where: \.isEmpty) else { return self }
        var kept: [String: Value] = [:]
        for (name, paths) in Dictionary(grouping: paths, by: { $0[$0.startIndex] }) {
            kept[name] = members[name]?.keeping(paths.map { $0.dropFirst() })
        }
        return .object(kept)
    }
}
