// Lets a cluster admin restrict a request about tokens or users to one tenant.

internal import API
internal import Fields
internal import HTTPService
internal import MemberAPI

extension Call {
    /// The tenant that the caller named explicitly; `nil` if it is only the client's default.
    ///
    /// Every endpoint that uses it has ``Endpoints/onlyTenantHeader`` among its headers.
    var namedTenant: String? {
        request.header(Endpoints.onlyTenantHeader.name) == nil ? nil : request.parameter("tenant")
    }
}
