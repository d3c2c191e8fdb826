// Finding an attempt that may be a run, a start that waits, or neither.

internal import Vocabulary

/// Looks for an attempt at one instant of a job, or a later one.
struct AttemptSearch {
    enum Finding {
        case run(id: String)
        case start(Value)
        /// The masters have said that there is neither.
        case nothing
        /// A question got no answer, or one that leaves it open.
        case unknown
    }

    let job: String
    let instant: String
    let attempt: Int64

    /// Looks among the runs alone, which is cheaper and cannot rule the attempt out.
    func amongRuns(_ asking: inout PatientAsking) async throws(Failure) -> Finding {
        try await runs(&asking).flatMap(firstRun) ?? .unknown
    }

    /// Looks among runs and starts.
    ///
    /// - Throws: `notFound` if the job is deleted, or the master is too old to list starts.
    func everywhere(_ asking: inout PatientAsking) async throws(Failure) -> Finding {
        // A start becomes a run between two looks: who has seen neither looks once more.
        for _ in 1...2 {
            guard let runs = try await runs(&asking) else { return .unknown }
            if let run = firstRun(in: runs) { return run }
            guard let page = try await asking.get("/v1/triggers", [("job", job)]) else {
                return .unknown
            }
            let starts = page.items("items")
            if let start = starts.first(where: { $0.text("instant") == instant && isWanted($0) }) {
                return .start(start)
            }
            guard covers(page) else { return .unknown }
        }
        return .nothing
    }

    private func runs(_ asking: inout PatientAsking) async throws(Failure) -> [Value]? {
        try await asking.get(JobEditing.path(job) + "/runs", [("instant", instant)])?.items("items")
    }

    private func firstRun(in runs: [Value]) -> Finding? {
        runs.first(where: isWanted).map { .run(id: $0.text("id")) }
    }

    private func isWanted(_ item: Value) -> Bool { item["attempt"]?.integer ?? 1 >= attempt }

    /// Whether a page of starts, which go by their instants, has all those of this instant.
    private func covers(_ page: Value) -> Bool {
        guard page["more"] == true else { return true }
        guard let last = page.items("items").last?["instant"]?.instant,
            let wanted = Instant(rfc3339: instant)
        else { return false }
        return last > wanted
    }
}
