// The size limits for a job's strings, shared by the writers and readers of specs.

extension JobSpec {
    /// The size limits for user-written fields.
    package enum Limits {
        package static let descriptionBytes = 4_096
        package static let ownerBytes = 256
        package static let labelBytes = 128
    }
}
