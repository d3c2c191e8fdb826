// The results that a run passes on, and the values stored with a run.

/// The names that a task may give its results.
package enum ResultName {
    package static let byteLimit = 64
    /// The prefix for the name in `{{after.JOB.NAME}}` that selects the values of all shards.
    package static let shardsPrefix = "parts."

    /// Whether `name` has only lower-case letters, digits, `_`, `.` and `-`, and is not too long.
    package static func isValid(_ name: some StringProtocol) -> Bool {
        (1...byteLimit).contains(name.utf8.count)
            && name.utf8.allSatisfy { $0.isLowercaseOrDigit || "_.-".utf8.contains($0) }
    }
}

/// Why a result has not reached the next job.
package enum ResultLoss: String, CaseIterable, Sendable {
    /// The result's name is invalid.
    case name
    /// The value exceeds 1 KiB.
    case length
    case encoding
    /// The run has set too many results.
    case count
    /// The run's results together exceed 4 KiB.
    case total
    /// The values of all shards together exceed the size limit.
    case parts
    /// The upstream run's results are no longer kept, so it is unknown whether it set this one.
    case forgotten
    /// The store could not take the copies for all later jobs in one commit.
    case store

    /// The maximum number of dropped results that are listed by name for one run.
    package static let namedLimit = 16

    package var reason: Reason {
        switch self {
        case .name: Reasons.results.resultNameWrong(ResultName.byteLimit)
        case .length: Reasons.results.resultTooLong()
        case .encoding: Reasons.results.resultNotUTF8()
        case .count: Reasons.results.resultsTooMany()
        case .total: Reasons.results.resultsTooLarge()
        case .parts: Reasons.results.shardResultsTooLarge()
        case .forgotten: Reasons.results.resultExpired()
        case .store: Reasons.results.resultsTooLargeForStore()
        }
    }
}

/// A run's inputs and results, which are empty for most runs.
package struct RunValues: Equatable, Sendable {
    /// Parameters and other jobs' results, by ``InputName``.
    package var inputs: [String: String] = [:]
    /// The parameters that the run's chain was started with, keyed by their unprefixed names.
    package var startParameters: [String: String] = [:]
    /// The results passed downstream; set only for a job that others run after.
    package var results: [String: String] = [:]
    /// The names of the results that were not passed on, each with the reason.
    package var dropped: [String: ResultLoss] = [:]
    /// Whether nothing ran, and the outcome was set by a user or by a lost run's late report.
    package var isMarkedOutcome = false
    /// For a job that runs after others, the first job of its chain and the upstream run that led
    /// to this one.
    package var origin: ChainOrigin?
    package var pod: PodReference?
    /// The extra time that the run may continue without the store, fixed when it was claimed.
    package var outageGrace = Duration.zero

    package init() {}

    package var isEmpty: Bool {
        inputs.isEmpty && startParameters.isEmpty && results.isEmpty && dropped.isEmpty
            && !isMarkedOutcome
            && origin == nil && pod == nil && outageGrace == .zero
    }
}

extension [String: String] {
    /// The bytes of all names and values.
    package var byteCount: Int { reduce(0) { $0 + $1.key.utf8.count + $1.value.utf8.count } }

    /// Returns the entries whose names begin with `prefix`, with the prefix removed.
    package func under(_ prefix: String) -> Self {
        let pairs = filter { $0.key.hasPrefix(prefix) }
        return Self(uniqueKeysWithValues: pairs.map { (String($0.dropFirst(prefix.count)), $1) })
    }
}
