internal import API
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/tenants`.
struct TenantRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.tenants, .signedIn) { request in
            let all = try await names(for: request.call.principal)
            let tenants = request.query.slice(of: all, by: \.self)
            var views: [TenantView] = []
            for name in tenants.items { views.append(try await view(name)) }
            return tenants.listing(of: views)
        }
        Route(Endpoints.tenant, .role(.reader)) { request in
            guard try await names(for: request.call.principal).contains(request.tenant) else {
                throw Problem.noTenant(request.tenant)
            }
            return try await view(request.tenant)
        }
        Route(Endpoints.replaceTenant, .to(.editTenant)) { request in
            try await set(request.body.settings, replacing: true, request.call)
        }
        Route(Endpoints.patchTenant, .to(.editTenant)) { request in
            try await set(request.body, replacing: false, request.call)
        }
        Route(Endpoints.removeTenant, .to(.governTenants)) { request in
            try await operations.tenants.removeTenant(as: caller(request))
            return DeletedView(name: request.tenant)
        }
    }

    private func names(for principal: Principal) async throws -> [String] {
        let all = principal.clusterRole == nil ? [] : try await operations.tenants.list()
        return Set(all).union(principal.roles.keys).sorted()
    }

    private func set(
        _ settings: TenantPatchRequest,
        replacing: Bool,
        _ call: Call
    ) async throws -> TenantView {
        let caller = master.caller(call)
        try await operations.tenants.update(settings.spec.value, replacing: replacing, as: caller)
        return try await view(call.tenant)
    }

    /// The tenant's view; starts and log space are counted only if they have a quota.
    private func view(_ name: String) async throws -> TenantView {
        let spec = try await master.editor.tenant(name)
        var view = TenantView()
        view.name = name
        view.spec = SpecTree(spec.value)
        for quota in Set(spec.quotas.keys).union([.jobs, .running, .tokens]) {
            view.status.used[quota.rawValue] = try await master.editor.use(of: quota, in: name)
        }
        return view
    }
}
