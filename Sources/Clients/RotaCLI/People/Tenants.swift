// Tenants, with their defaults and quotas.

internal import API
internal import CommandTable
internal import Fields
internal import Manifests
internal import Vocabulary

/// Commands about tenants.
enum Tenants {
    private static let quotas = Quota.allCases.map(\.rawValue)

    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        print(try await session.api.list("/v1/tenants"), session)
        return .done
    }

    static func show(_ session: Session) async throws(Failure) -> ExitCode {
        var name = session.invocation.argument("TENANT")
        if name == nil { name = try await session.api.get("/v1/whoami").text("tenant") }
        let tenant = try await session.api.get(path(name ?? ""))
        if let text = session.settings.format.text(of: tenant, as: [OutputFormat.title(of: tenant)])
        {
            session.print(text)
        } else {
            print([tenant], session)
            if let defaults = tenant["spec"]?["defaults"], defaults != [:] {
                session.print("\n" + Wire.yaml(["defaults": defaults]))
            }
        }
        return .done
    }

    static func set(_ session: Session) async throws(Failure) -> ExitCode {
        let name = session.invocation.argument("TENANT") ?? ""
        let edits = session.invocation.arguments("KEY=VALUE")
        var fields = try SpecPatch.ofTenants.make(edits).object ?? [:]
        if let zone = fields.removeValue(forKey: "zone") {
            fields[JobSpec.name(of: \.timeZone)] = zone
        }
        // A slip such as `runing` is the quota's to be told of.
        let limits = fields.filter {
            quotas.contains($0.key) || $0.key.nearest(among: quotas) != nil
        }
        var spec: [String: Value] = ["quotas": .object(limits)]
        spec["description"] = fields.removeValue(forKey: "description")
        var defaults = Value.object(fields.filter { limits[$0.key] == nil })
        if fields.contains(where: {
            SpecPatch.ofTenants.shortForm(of: $0) != nil && $1.object != nil
        }) {
            do throws(Failure) {
                let present = try await session.api.get(path(name))["spec"]?["defaults"]
                defaults = SpecPatch.ofTenants.completing(defaults, by: edits, of: present)
            } catch {
                guard error.code == .notFound else { throw error }
            }
        }
        spec["defaults"] = defaults
        let (tenant, _) = try await session.api.change(
            "PATCH",
            path(name),
            body: ["spec": .object(spec)]
        )
        session.report("tenant/\(name) set", revision: nil, object: tenant, as: ["tenant/\(name)"])
        return .done
    }

    static func remove(_ session: Session) async throws(Failure) -> ExitCode {
        _ = try await session.deletion(
            "tenant",
            session.invocation.argument("TENANT") ?? "",
            with: "its \(plurals(of: .tenantsSetup)), messages and runs"
        )
        return .done
    }

    /// The kinds of object that have one of these `owners`, as in `jobs, calendars`.
    static func plurals(of owners: ObjectKind.Owner...) -> String {
        ObjectKind.allCases.filter { owners.contains($0.owner) }.map(\.plural).joined(
            separator: ", "
        )
    }

    private static func path(_ name: String) -> String { "/v1/tenants/\(name.percentEncoded)" }

    private static func print(_ tenants: [Value], _ session: Session) {
        // The earliest always have a column, and the others once a tenant has them.
        let shown = Quota.allCases.filter { quota in
            Quota.earliest.contains(quota)
                || tenants.contains { $0["spec"]?["quotas"]?[quota.rawValue] != nil }
        }
        session.print(
            tenants,
            as: OutputFormat.title,
            under: ["NAME"] + shown.map { $0.rawValue.uppercased() } + ["DESCRIPTION"],
            orSay: "You belong to no tenant."
        ) { tenant in
            let uses = shown.map { quota in
                [tenant["status"]?["used"], tenant["spec"]?["quotas"]].compactMap {
                    $0?[quota.rawValue]?.integer
                }
                .map { quota.words(Int($0)) }.joined(separator: " of ")
            }
            return [tenant.text("name")] + uses + [tenant["spec"]?.text("description") ?? ""]
        }
    }
}

extension Session {
    /// Asks, and deletes the object, user or token `name`.
    func delete(_ kind: String, _ name: String) async throws(Failure) -> ExitCode {
        _ = try await deletion(kind, name)
        return .done
    }

    /// The same with the master's answer; `belongings` names what goes with it.
    func deletion(
        _ kind: String,
        _ name: String,
        _ query: [(String, String)] = [],
        with belongings: String? = nil
    ) async throws(Failure) -> Value {
        try confirm("Delete \(kind)/\(name)" + (belongings.map { " with \($0)" } ?? ""))
        // A tenant may have many messages.
        let (object, revision) = try await (kind == "tenant" ? patientAPI : api).change(
            "DELETE",
            "/v1/\(kind.plural)/\(name.percentEncoded)",
            query
        )
        report(
            "\(kind)/\(name) deleted",
            revision: revision,
            object: object,
            as: ["\(kind)/\(name)"]
        )
        return object
    }
}
