package import API
internal import Fields
package import Vocabulary

/// The past time range to backfill, and which of its scheduled times to run.
package struct BackfillOptions: Equatable, Sendable {
    /// The maximum number of scheduled times without an explicit limit.
    package static let defaultLimit = 1_000
    /// The maximum number of scheduled times in one request.
    package static let maximumLimit = BackfillRequest.maxLimit

    package let from: Instant
    /// The inclusive end of the range.
    package let to: Instant
    /// How many of the oldest scheduled times to run; `nil` for all, if within ``defaultLimit``.
    package let limit: Int?
    /// Whether to repeat scheduled times that have already run, or may have.
    package let isAgain: Bool
    /// Whether the job and its downstream jobs may work on several scheduled times at once.
    package var isParallel = false
    /// The backfill to extend, or `nil` to create one.
    package var continued: String?

    package init(from: Instant, to: Instant, limit: Int? = nil, isAgain: Bool = false) {
        self.from = from
        self.to = to
        self.limit = limit
        self.isAgain = isAgain
    }

    /// Throws if `request` lacks either end of the range.
    package init(_ request: BackfillRequest) throws {
        guard let from = request.from, let to = request.to else {
            let name = BackfillRequest.name(of: request.from == nil ? \.from : \.to)
            throw Problem.invalid(Problems.starts.backfillTimeInvalid(name), at: "#/\(name)")
        }
        self.init(from: from, to: to, limit: request.limit, isAgain: request.isRerun)
        isParallel = request.isParallel
        continued = request.continued
    }

    /// The job's scheduled times in the range, up to the limit, and the first one beyond it.
    func scheduledTimes(
        of job: String,
        along timeline: JobTimeline
    ) throws -> (wanted: [Instant], next: Instant?) {
        guard timeline.spans.contains(where: { $0.period.schedule != nil }) else {
            throw Problems.starts.noScheduleToBackfill(job)
        }
        let count = limit ?? Self.defaultLimit
        var found = timeline.scheduledTimes(from: from, through: to, limit: count + 1)
        guard found.count > count, let next = found.popLast() else { return (found, nil) }
        guard limit == nil else { return (found, next) }
        throw Problems.starts.backfillTooLong(count, count + 1, next, Self.maximumLimit)
    }

    /// Throws if the range is reversed or not in the past, or the limit is out of bounds.
    package func check(at now: Instant) throws {
        guard from <= to else {
            throw Problem.invalid(Problems.starts.toBeforeFrom(to, from), at: "#/to")
        }
        guard to <= now else {
            throw Problem.invalid(Problems.starts.toInFuture(to, now), at: "#/to")
        }
        guard limit.map((1...Self.maximumLimit).contains) ?? true else {
            let reason = Problems.starts.backfillLimitWrong(Self.maximumLimit)
            throw Problem.invalid(reason, at: "#/limit")
        }
    }
}
