// Runs in numbers, by day and by job.

internal import HTTPService
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `GET /v1/stats`; it reads sums, and no run.
struct StatsRoutes: Sendable {
    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "GET",
                "/v1/stats",
                .role(.reader),
                .does("Sums of the last days, or of each job on one day", .page(.totals)),
                takes: ["job", "days", "day", "limit", "cursor"],
                list
            )
        ]
    }

    private func list(_ call: Call) async throws(Problem) -> HTTPResponse {
        let others = call.request.parameter("day") == nil ? ["limit", "cursor"] : ["job", "days"]
        guard others.allSatisfy({ call.request.parameter($0) == nil }) else {
            throw Problem(
                .badRequest,
                "Ask for days and job, or for one day with limit and cursor."
            )
        }
        try await master.ask { store async throws(StoreError) in try await store.addUpRuns() }
        if let day = call.request.parameter("day") { return try await jobs(on: day, call) }
        let job = call.request.parameter("job")
        let count = try call.number("days", default: 7, in: 1...RunTotals.keptDays)
        let days = (0..<count).map {
            RunTotals.day(of: master.clock.now.advanced(by: .seconds(-86_400 * $0)))
        }
        let keys = days.map { RunTotals.key(on: $0, tenant: call.tenant, job: job) }
        let sums = try await master.ask { store async throws(StoreError) in
            try await store.ledger(keys: keys)
        }
        return .page(zip(days, keys).map { Self.view(RunTotals(sums[$1]), $0, job) })
    }

    private func jobs(on text: String, _ call: Call) async throws(Problem) -> HTTPResponse {
        guard let day = Instant(rfc3339: text + "T00:00:00Z").map(RunTotals.day) else {
            throw Problem(.badRequest, "day=\(text.plain) is no day; write it as in 2026-12-01.")
        }
        let prefix = RunTotals.key(on: day, tenant: call.tenant, job: "")
        let limit = try call.number("limit", default: 100, in: 1...1_000)
        var range = LedgerRange(under: prefix)
        range.after += call.cursor ?? ""
        let sums = try await master.ask { store async throws(StoreError) in
            try await store.ledger(in: range, limit: limit)
        }
        let items = sums.map {
            Self.view(RunTotals($0.value), day, String($0.key.dropFirst(prefix.count)))
        }
        let next = items.count == limit ? items.last?.text("job") : nil
        return ListSlice(items, next: next) { $0.text("job") }.answer(items)
    }

    private static func view(_ totals: RunTotals, _ day: CivilDate, _ job: String?) -> Value {
        func view(_ times: RunTotals.Times) -> Value {
            [
                "sum": .integer(times.sum), "mean": .integer(times.sum / max(1, times.count)),
                "max": .integer(times.longest),
            ]
        }
        return [
            "day": .string(day.description), "job": .of(job),
            "runs": .integer(totals.duration.count), "failures": .integer(totals.failures),
            "skipped": .integer(totals.skipped), "duration_ms": view(totals.duration),
            "late_ms": view(totals.lateness),
        ]
    }
}
