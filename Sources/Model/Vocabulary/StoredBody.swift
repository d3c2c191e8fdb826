// A spec as it was read, for those who would write it again.

/// The stored bytes of a job that has nothing but its spec.
///
/// All are equal: it says nothing that the spec beside it does not say.
package struct StoredBody: Equatable, Sendable {
    package private(set) var bytes: [UInt8]?

    package init() {}

    /// Keeps none of a `job` with more, such as pauses, which an older runner may not know.
    package init(_ bytes: [UInt8], of job: Job) {
        if job == Job(spec: job.spec) { self.bytes = bytes }
    }

    package static func == (lhs: Self, rhs: Self) -> Bool { true }
}
