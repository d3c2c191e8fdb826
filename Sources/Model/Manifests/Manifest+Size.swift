// The size limit of one apply.

extension Manifest {
    /// The maximum total JSON size of the manifests of one apply, which form one request body.
    package static let applyBytes = 4 << 20
}
