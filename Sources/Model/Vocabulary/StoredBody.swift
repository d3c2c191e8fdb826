/// A job's stored JSON, which a node passes on to its runner instead of encoding the spec again.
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
