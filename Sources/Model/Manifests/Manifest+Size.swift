// How much one apply carries.

extension Manifest {
    /// The most that the manifests of one apply may come to as JSON: they are one request's body.
    package static let applyBytes = 4 << 20
}
