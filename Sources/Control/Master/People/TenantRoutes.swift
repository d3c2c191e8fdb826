// Tenants with their defaults, their quotas, and how much of these they use.

internal import HTTPService
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/tenants`.
struct TenantRoutes: Sendable {
    private static let terms = ["spec": Schema.tenantSpec]

    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "GET",
                "/v1/tenants",
                .signedIn,
                .does("Lists the caller's tenants", .page(.tenant)),
                takes: ["limit", "cursor"],
                list
            ),
            Route(
                "GET",
                "/v1/tenants/{tenant}",
                .role(.reader),
                .does("Shows a tenant", .tenant),
                show
            ),
            Route(
                "PUT",
                "/v1/tenants/{tenant}",
                .to(.editTenant),
                .does(
                    "Replaces a tenant's settings; quotas need an admin of the cluster",
                    .tenant,
                    terms: Self.terms
                ),
                body: ["kind", "name", "spec", "status"],
                set
            ),
            Route(
                "PATCH",
                "/v1/tenants/{tenant}",
                .to(.editTenant),
                .does(
                    "Changes some of them, and makes the tenant if need be",
                    .tenant,
                    terms: Self.terms
                ),
                body: ["spec"],
                set
            ),
            Route(
                "DELETE",
                "/v1/tenants/{tenant}",
                .to(.governTenants),
                .does("Removes a tenant without jobs and people, and all else of it", .deleted),
                remove
            ),
        ]
    }

    private func names(for principal: Principal) async throws(Problem) -> [String] {
        let all = principal.clusterRole == nil ? [] : try await master.operations.tenants()
        return Set(all).union(principal.roles.keys).sorted()
    }

    private func list(_ call: Call) async throws(Problem) -> HTTPResponse {
        let tenants = try call.slice(of: try await names(for: call.principal), by: \.self)
        var items: [Value] = []
        for name in tenants.items { items.append(try await view(name)) }
        return tenants.answer(items)
    }

    private func show(_ call: Call) async throws(Problem) -> HTTPResponse {
        guard try await names(for: call.principal).contains(call.tenant) else {
            throw .noTenant(call.tenant)
        }
        return .json(try await view(call.tenant))
    }

    private func set(_ call: Call) async throws(Problem) -> HTTPResponse {
        try await master.operations.setTenant(
            try call.document()["spec"] ?? [:],
            replacing: call.request.method == "PUT",
            as: master.caller(call)
        )
        return .json(try await view(call.tenant))
    }

    private func remove(_ call: Call) async throws(Problem) -> HTTPResponse {
        try await master.operations.removeTenant(as: master.caller(call))
        return .json(["name": .string(call.tenant), "deleted": true])
    }

    /// Starts and the room for logs are counted only under a quota.
    private func view(_ name: String) async throws(Problem) -> Value {
        let spec = try await master.editor.tenant(name)
        var used: [String: Value] = [:]
        for quota in Set(spec.quotas.keys).union([.jobs, .running, .tokens]) {
            used[quota.rawValue] = .of(try await master.editor.use(of: quota, in: name))
        }
        return [
            "kind": "tenant", "name": .string(name), "spec": spec.value,
            "status": ["used": .object(used)],
        ]
    }
}
