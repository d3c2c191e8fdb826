// Whether a request about tokens or users is about one tenant.

internal import HTTPService
internal import MemberAPI

extension Call {
    /// Every route that asks for ``namedTenant`` has this among the headers of its description.
    static let onlyTenantHeader = "Rota-Only-Tenant"

    /// The tenant that the caller has asked for; `nil` if it is only where his client stands.
    var namedTenant: String? {
        request.header(Self.onlyTenantHeader) == nil ? nil : request.parameter("tenant")
    }
}
