// Which past instants are to run after all.

package import Vocabulary

/// A stretch of the past, and how much of it is wanted.
package struct BackfillWish: Equatable, Sendable {
    /// More than this have to be asked for by number.
    package static let unasked = 1_000
    /// At most so many at once.
    package static let most = 10_000

    package let from: Instant
    /// The last instant that counts.
    package let to: Instant
    /// The oldest so many; `nil`: all, unless they are more than ``unasked``.
    package let limit: Int?
    /// Whether what has run already, or may have, runs once more.
    package let isAgain: Bool

    package init(from: Instant, to: Instant, limit: Int? = nil, isAgain: Bool = false) {
        self.from = from
        self.to = to
        self.limit = limit
        self.isAgain = isAgain
    }

    /// Refuses what is no stretch of the past, and more than anybody gets.
    package func check(at now: Instant) throws(Problem) {
        guard from <= to else {
            throw Self.fault("to", "to is \(to), which is before from, \(from)")
        }
        guard to <= now else {
            throw Self.fault("to", "to is \(to), which is still to come; it is \(now) now")
        }
        guard limit.map((1...Self.most).contains) ?? true else { throw Self.wrongLimit }
    }

    package static var wrongLimit: Problem {
        fault("limit", "limit is a number from 1 to \(most)")
    }

    /// The refusal of the field `name`.
    package static func fault(_ name: String, _ detail: String) -> Problem {
        Problem(
            .fieldInvalid,
            "\(detail).",
            faults: [.init(pointer: "#/\(name)", detail: detail)]
        )
    }
}
