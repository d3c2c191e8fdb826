// What is the same for every kind of object.

internal import API
internal import CommandTable
internal import Manifests

/// Commands that know of an object no more than its kind.
enum Objects {
    /// The command that deletes one of `kind`.
    static func remove(
        _ kind: ManifestKind
    ) -> @Sendable (Session) async throws(Failure) -> ExitCode {
        { session async throws(Failure) in
            try await session.delete(kind, session.invocation.argument("NAME") ?? "")
            return .done
        }
    }
}

extension APIClient {
    /// The tenant's objects of `kind`, up to `limit`.
    func objects(
        of kind: ManifestKind,
        limit: Int = .max
    ) async throws(Failure) -> [Written<AnyObjectView>] {
        try await list(Endpoints.objects(of: kind).list(), limit: limit)
    }
}
