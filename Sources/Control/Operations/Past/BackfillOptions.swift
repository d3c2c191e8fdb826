// Which past instants are to run after all.

package import API
internal import Fields
package import Vocabulary

/// A stretch of the past, and how much of it is wanted.
package struct BackfillOptions: Equatable, Sendable {
    /// More than this have to be asked for by number.
    package static let unasked = 1_000
    /// At most so many at once.
    package static let most = BackfillRequest.mostInstants

    package let from: Instant
    /// The last instant that counts.
    package let to: Instant
    /// The oldest so many; `nil`: all, unless they are more than ``unasked``.
    package let limit: Int?
    /// Whether what has run already, or may have, runs once more.
    package let isAgain: Bool
    /// Whether several instants may be in the job's chain at once.
    package var isParallel = false
    /// The backfill that this adds to; `nil`: it is a new one.
    package var continued: String?

    package init(from: Instant, to: Instant, limit: Int? = nil, isAgain: Bool = false) {
        self.from = from
        self.to = to
        self.limit = limit
        self.isAgain = isAgain
    }

    /// What `request` asks for.
    ///
    /// - Throws: That it lacks an end of its stretch.
    package init(_ request: BackfillRequest) throws(Problem) {
        guard let from = request.from, let to = request.to else {
            let name = BackfillRequest.name(of: request.from == nil ? \.from : \.to)
            throw Self.fault(name, Refusals.starts.backfillEndNoInstant(name))
        }
        self.init(from: from, to: to, limit: request.limit, isAgain: request.isAgain)
        isParallel = request.isParallel
        continued = request.continued
    }

    /// Refuses what is no stretch of the past, and more than anybody gets.
    package func check(at now: Instant) throws(Problem) {
        guard from <= to else {
            throw Self.fault("to", Refusals.starts.toBeforeFrom(to, from))
        }
        guard to <= now else {
            throw Self.fault("to", Refusals.starts.toStillToCome(to, now))
        }
        guard limit.map((1...Self.most).contains) ?? true else {
            throw Self.fault("limit", Refusals.starts.backfillLimitWrong(Self.most))
        }
    }

    /// The refusal of the field `name`.
    private static func fault(_ name: String, _ fault: Reason) -> Problem {
        .fault(fault, at: "#/\(name)")
    }
}
