// The endpoints for tenants, with their defaults, quotas and usage.

package import Fields
package import Manifests
package import Vocabulary

extension TenantSpec: NamedSpec {}

extension Endpoints {
    package static let tenants = GetEndpoint<Nothing, PageQuery, TenantListing>(
        "/v1/tenants",
        "Lists the caller's tenants"
    )
    package static let tenant = GetEndpoint<String, Nothing, TenantView>(
        "/v1/tenants/{tenant}",
        "Shows a tenant"
    )
    package static let replaceTenant = Endpoint<String, Nothing, TenantRequest, TenantView>(
        method: .put,
        "/v1/tenants/{tenant}",
        "Replaces a tenant's settings; changing quotas requires a cluster admin"
    )
    package static let patchTenant = Endpoint<String, Nothing, TenantPatchRequest, TenantView>(
        method: .patch,
        "/v1/tenants/{tenant}",
        "Changes some of a tenant's settings, creating the tenant if needed"
    )
    package static let removeTenant = Endpoint<String, Nothing, Nothing, DeletedView>(
        method: .delete,
        "/v1/tenants/{tenant}",
        "Removes a tenant that has no jobs or users, with all of its other data"
    )
}

package typealias TenantListing = Listing<TenantView, Nothing>

package struct TenantView: PayloadStruct {
    /// A tenant's resource usage.
    package struct Status: PayloadStruct {
        /// The amount used of each ``Quota``, by name.
        package var used: [String: Int] = [:]

        package static let table = FieldTable<Self>([
            .always(
                "used",
                \.used,
                "The usage of each configured quota, and of `jobs`, `running` and `tokens`.",
                as: ["jobs": 12]
            )
        ])
    }

    package var kind = Manifest.Subject.tenant.kindName
    package var name = ""
    package var spec = SpecTree<TenantSpec>()
    package var status = Status()

    package static let table = FieldTable<Self>([
        .always("kind", \.kind, "Always `tenant`.", as: "tenant"),
        .always(
            "name",
            \.name,
            "The tenant's name, as used in the parameter `tenant`.",
            as: "shop"
        ),
        .always("spec", \.spec, "The tenant's settings."),
        .always("status", \.status, "The tenant's resource usage."),
    ])
}

/// A request to change some settings of a tenant.
package struct TenantPatchRequest: PayloadStruct {
    package var spec = SpecTree<TenantSpec>()

    package static let table = FieldTable<Self>([
        .defaulted("spec", \.spec, "The tenant's settings.", as: ["description": "The web shop"])
    ])
}

/// A request to replace all settings of a tenant; the response to a GET can be sent back.
package struct TenantRequest: PayloadStruct {
    package var settings = TenantPatchRequest()
    private var kind: Value?
    private var name: Value?
    private var status: Value?

    package static let wireExample = TenantPatchRequest.example

    package static let table = FieldTable<Self>(
        [
            .optional("kind", \.kind, "Ignored in requests."),
            .optional("name", \.name, "Ignored in requests."),
        ],
        .fields(of: \.settings),
        [.optional("status", \.status, "Ignored in requests.")]
    )
}
