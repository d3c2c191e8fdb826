/// The contiguous range of protocol versions that one side supports.
package struct ProtocolVersions: Equatable, Sendable, CustomStringConvertible {
    package let oldest: Int64
    package let newest: Int64

    package init(_ versions: ClosedRange<Int64>) {
        (oldest, newest) = (versions.lowerBound, versions.upperBound)
    }

    /// Creates the range that a peer reports; without `newest`, it supports only `oldest`.
    package init(oldest: Int64, newest: Int64?) {
        self.init(oldest...max(oldest, newest ?? oldest))
    }

    /// Returns the newest version that both sides support, or `nil` if there is none.
    package func common(with other: Self) -> Int64? {
        let version = min(newest, other.newest)
        return version >= max(oldest, other.oldest) ? version : nil
    }

    package var description: String { oldest == newest ? "\(oldest)" : "\(oldest) to \(newest)" }
}
