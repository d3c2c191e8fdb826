// How two programs of different releases find words that both know.

/// The versions of some protocol that one side speaks, all from the oldest to the newest.
package struct ProtocolVersions: Equatable, Sendable, CustomStringConvertible {
    package let oldest: Int64
    package let newest: Int64

    package init(_ versions: ClosedRange<Int64>) {
        (oldest, newest) = (versions.lowerBound, versions.upperBound)
    }

    /// What the other side says of itself; one that names only its oldest speaks no other.
    package init(oldest: Int64, newest: Int64?) {
        self.init(oldest...max(oldest, newest ?? oldest))
    }

    /// The newest version that both speak; `nil`: they have none in common.
    package func common(with other: Self) -> Int64? {
        let version = min(newest, other.newest)
        return version >= max(oldest, other.oldest) ? version : nil
    }

    package var description: String { oldest == newest ? "\(oldest)" : "\(oldest) to \(newest)" }
}
