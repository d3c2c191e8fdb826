// Whether a request about tokens or users is about one tenant.

internal import HTTPService
internal import MemberAPI

extension Call {
    /// The tenant that the caller has asked for; `nil` if it is only where his client stands.
    var namedTenant: String? {
        request.header("Rota-Only-Tenant") == nil ? nil : request.parameter("tenant")
    }
}
