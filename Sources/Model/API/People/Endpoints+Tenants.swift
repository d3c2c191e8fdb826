// The endpoints for tenants, with their defaults, quotas and usage.

package import Fields
package import Manifests
package import Vocabulary

extension TenantSpec: NamedSpec {}

extension Endpoints {
    package static let tenants = Endpoint<Nothing, PageQuery, Nothing, TenantListing>(
        .get,
        "/v1/tenants",
        "Lists the caller's tenants"
    )
    package static let tenant = Endpoint<String, Nothing, Nothing, TenantView>(
        .get,
        "/v1/tenants/{tenant}",
        "Shows a tenant"
    )
    package static let replaceTenant = Endpoint<String, Nothing, TenantRequest, TenantView>(
        .put,
        "/v1/tenants/{tenant}",
        "Replaces a tenant's settings; quotas need an admin of the cluster"
    )
    package static let patchTenant = Endpoint<String, Nothing, TenantPatchRequest, TenantView>(
        .patch,
        "/v1/tenants/{tenant}",
        "Changes some of them, and makes the tenant if need be"
    )
    package static let removeTenant = Endpoint<String, Nothing, Nothing, DeletedView>(
        .delete,
        "/v1/tenants/{tenant}",
        "Removes a tenant without jobs and people, and all else of it"
    )
}

/// A page of tenants.
package typealias TenantListing = Listing<TenantView, Nothing>

/// A tenant.
package struct TenantView: Payload {
    /// A tenant's resource usage.
    package struct Status: Payload {
        /// The amount used of each ``Quota``, by name.
        package var used: [String: Int] = [:]

        package init() {}

        package static let table = FieldTable<Self>([
            .always(
                "used",
                \.used,
                "Of each quota that it has, and of `jobs`, `running` and `tokens`.",
                as: ["jobs": 12]
            )
        ])
    }

    package var kind = Manifest.Subject.tenant.kindName
    package var name = ""
    package var spec = SpecTree<TenantSpec>()
    package var status = Status()

    package init() {}

    package static let table = FieldTable<Self>([
        .always("kind", \.kind, "Always `tenant`.", as: "tenant"),
        .always("name", \.name, "As the parameter `tenant` takes it.", as: "shop"),
        .always("spec", \.spec, "Its settings."),
        .always("status", \.status, "What it uses."),
    ])
}

/// A request to change some settings of a tenant.
package struct TenantPatchRequest: Payload {
    package var spec = SpecTree<TenantSpec>()

    package init() {}

    package static let table = FieldTable<Self>([
        .defaulted("spec", \.spec, "Its settings.", as: ["description": "The web shop"])
    ])
}

/// A request to replace all settings of a tenant; the response to a GET can be sent back.
package struct TenantRequest: Payload {
    package var settings = TenantPatchRequest()
    private var kind: Value?
    private var name: Value?
    private var status: Value?

    package init() {}

    package static let wireExample = TenantPatchRequest.example

    package static let table = FieldTable<Self>(
        [
            .optional("kind", \.kind, "It is ignored."),
            .optional("name", \.name, "It is ignored."),
        ],
        .fields(of: \.settings),
        [.optional("status", \.status, "It is ignored.")]
    )
}
