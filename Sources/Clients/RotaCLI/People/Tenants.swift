// Tenants, with their defaults and quotas.

internal import API
internal import CommandTable
internal import Fields
internal import Manifests
internal import Vocabulary

/// Commands about tenants.
struct Tenants: CommandHandler {
    private static let quotas = Quota.allCases.map(\.rawValue)

    let session: Session

    func list() async throws(Failure) {
        let tenants = try await api.list(Endpoints.tenants())
        try session.list(tenants, in: columns(for: tenants), ifEmpty: "You belong to no tenant.")
    }

    func show() async throws(Failure) {
        var name = given.argument("TENANT")
        if name == nil { name = try await api.get(Endpoints.whoami()).tenant }
        let tenant = try await api.get(Endpoints.tenant(name ?? ""))
        if session.printDocument(tenant.value, as: [tenant.title]) { return }
        session.print(TextTable(columns(for: [tenant]), of: [tenant.content]))
        if let defaults = tenant.defaults, defaults != [:] {
            session.print("\n" + Wire.yaml([TenantSpec.name(of: \.defaults): defaults]))
        }
    }

    func set() async throws(Failure) {
        let name = given.argument("TENANT") ?? ""
        let edits = given.arguments("KEY=VALUE")
        var fields = try SpecPatch.ofTenants.make(edits).object ?? [:]
        if let zone = fields.removeValue(forKey: "zone") {
            fields[JobSpec.name(of: \.timeZone)] = zone
        }
        // Treat a typo such as `runing` as a quota, so that the error refers to quotas.
        let limits = fields.filter {
            Self.quotas.contains($0.key) || $0.key.nearest(among: Self.quotas) != nil
        }
        var spec: [String: Value] = ["quotas": .object(limits)]
        spec["description"] = fields.removeValue(forKey: "description")
        var defaults = Value.object(fields.filter { limits[$0.key] == nil })
        let patch = SpecPatch.ofTenants
        // A default stored as `retries: 3` must keep its 3 when `retries.backoff` is set.
        if fields.contains(where: { patch.shortForm(of: $0) != nil && $1.object != nil }),
            let present = try await ifFound({ try await api.get(Endpoints.tenant(name)) })
        {
            defaults = patch.completing(defaults, by: edits, of: present.defaults)
        }
        spec["defaults"] = defaults
        let body = TenantPatchRequest { $0.spec = SpecTree(.object(spec)) }
        let tenant = try await api.change(Endpoints.patchTenant(name, body: body)).response
        let title = "tenant/\(name)"
        session.report("\(title) set", object: tenant.value, as: title)
    }

    func remove() async throws(Failure) {
        let name = given.argument("TENANT") ?? ""
        try await session.requireExisting(.tenant, called: name)
        try await session.delete(
            "tenant/\(name)",
            with: "its \(Self.plurals(of: .tenantSupporting)), messages and runs",
            by: Endpoints.removeTenant(name),
            // Use the long timeout, because the tenant may have many messages to delete.
            at: session.longTimeoutAPI
        )
    }

    /// Says what a new tenant shares with the others, and how to separate it.
    static func noteOnSharing(by tenant: String) -> String {
        """
        It has no Unix user of its own, so nodes that isolate tenants do not run its jobs.
          To give it one, run as root on each node: rota-node tenant add \(tenant)
          To limit its runs: rota tenant set \(tenant) running=NUMBER

        """
    }

    /// Lists the object kinds in the ownership categories `owners`, as in `jobs, calendars`.
    static func plurals(of owners: ObjectKind.Owner...) -> String {
        let kinds = ObjectKind.allCases.filter { owners.contains($0.owner) }
        return kinds.map(\.plural).joined(separator: ", ")
    }

    private func columns(for tenants: [Encoded<TenantView>]) -> [ListColumn<TenantView>] {
        let configured = Set(tenants.flatMap { $0.spec.read().quotas.keys })
        // Always show the five original quotas, and the others only if a tenant sets them.
        let shown = Quota.allCases.filter {
            Quota.legacyQuotas.contains($0) || configured.contains($0)
        }
        let uses = shown.map { quota in
            ListColumn<TenantView>(.fixed(quota.rawValue.uppercased())) { tenant in
                [tenant.status.used[quota.rawValue], tenant.spec.read().quotas[quota]]
                    .compactMap { $0.map(quota.formatted) }.joined(separator: " of ")
            }
        }
        return [ListColumn(.fixed("NAME")) { $0.name }] + uses
            + [ListColumn(.elastic("DESCRIPTION")) { $0.spec.read().description }]
    }
}

extension TenantView: Titled {
    var title: String { "\(kind)/\(name)" }

    /// The tenant's defaults as written, including any that this release does not support.
    fileprivate var defaults: Value? { spec.value[TenantSpec.name(of: \.defaults)] }
}
