// Detecting requests for a tenant that does not exist.

internal import Vocabulary

/// The details about a nonexistent tenant that are shown to callers with a cluster role.
package struct MissingTenant: Equatable, Sendable {
    /// The tenant that the caller may have meant.
    package let nearest: String?
}

extension TenantService {
    /// Describes a nonexistent tenant, or returns `nil` if `name` exists or the lookup fails.
    ///
    /// - Complexity: No read of the store for a tenant that has a job.
    package func missingTenant(_ name: String) async -> MissingTenant? {
        guard name != Tenancy.standard else { return nil }
        let jobs = await ifSuccessful {
            try await editor.replica.page(of: .job, in: name, after: nil, limit: 1)
        }
        guard jobs?.isEmpty == true,
            await ifSuccessful({ try await editor.tenancy.exists(name) }) == false
        else { return nil }
        let known = await ifAvailable { try await list() } ?? []
        return MissingTenant(nearest: name.nearest(among: known.filter(ObjectKey.isValid(name:))))
    }
}
