// How long the texts of a job may be: the same for those who write specs and who read them.

extension JobSpec {
    /// Bounds on what people write.
    package enum Limits {
        package static let descriptionBytes = 4_096
        package static let ownerBytes = 256
        package static let labelBytes = 128
    }
}
