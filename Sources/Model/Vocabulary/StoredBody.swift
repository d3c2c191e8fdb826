// A job's original bytes, cached to avoid serializing its spec again.

/// A job's stored JSON, which a node passes unchanged to its runner, the process that runs tasks.
///
/// All instances compare equal, since the bytes add nothing to the spec that they accompany.
package struct StoredBody: Equatable, Sendable {
    package private(set) var bytes: [UInt8]?

    package init() {}

    /// Keeps `bytes` unless `job` has more than a spec, such as pauses, which an older runner may
    /// not support.
    package init(_ bytes: [UInt8], of job: Job) {
        if job == Job(spec: job.spec) { self.bytes = bytes }
    }

    package static func == (lhs: Self, rhs: Self) -> Bool { true }
}
