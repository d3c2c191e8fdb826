// Edits that name channels and templates, or take them away.

internal import Documents
internal import JobList
internal import LockLease
internal import Manifests
internal import Messages
internal import Vocabulary

extension Editor {
    /// Refuses `edits` if they would leave a name that leads nowhere: nobody would hear of it.
    func checkMessages(_ edits: [ObjectEdit]) async throws(Problem) {
        let byKey = Dictionary(edits.map { ($0.key, $0) }) { first, _ in first }
        for edit in edits {
            guard let body = edit.body else {
                if [.channel, .template].contains(edit.key.kind) {
                    try await demandUnused(edit.key)
                }
                continue
            }
            guard edit.key.kind == .job || MessageRules.kinds.contains(edit.key.kind),
                let spec = (try? JSON.parse(body))?["spec"]
            else { continue }
            if edit.key.kind != .job || spec["mailto"] != nil || spec["worker"] != nil {
                try demandUpdatedFleet()
            }
            try await checkRecipients(of: edit.key, spec, among: byKey)
            for key in Self.uses(of: edit.key, spec) where byKey[key] == nil {
                guard try await current(key) == nil else { continue }
                throw Problem(
                    .fieldInvalid,
                    """
                    \(edit.key.kind.rawValue)/\(edit.key.name) names the \(key.kind.rawValue) \
                    \(key.name.plain), which is not there.
                    """,
                    hint: "rota \(key.kind.rawValue) list"
                )
            }
        }
    }

    private func checkRecipients(
        of key: ObjectKey,
        _ spec: Value,
        among edits: [ObjectKey: ObjectEdit]
    ) async throws(Problem) {
        for place in Self.places(of: key, spec) {
            guard let name = (place["channel"] ?? spec["channel"])?.string else { continue }
            let named = ObjectKey(tenant: key.tenant, kind: .channel, name: name)
            let stored = try await current(named)?.body
            let body = edits[named]?.body ?? stored ?? []
            guard let channel = (try? JSON.parse(body))?["spec"].flatMap({ Channel($0) }),
                let flaw = channel.recipients(place.texts("to")).filter({ !$0.contains("{{") })
                    .compactMap(channel.flaw).first
            else { continue }
            throw Problem(.fieldInvalid, "\(key.kind.rawValue)/\(key.name): \(flaw).")
        }
    }

    /// The mappings that may name a channel, a template and recipients.
    private static func places(of key: ObjectKey, _ spec: Value) -> [Value] {
        key.kind == .policy ? [spec] + spec.items("escalate") : [spec["message"] ?? .null]
    }

    private func demandUnused(_ key: ObjectKey) async throws(Problem) {
        try await catchUp()
        var user: ObjectKey?
        for kind in [ObjectKind.job, .policy] {
            try await replica.forEach(kind, in: key.tenant) {
                if Self.uses(of: $0.key, (try? JSON.parse($0.body))?["spec"] ?? .null).contains(key)
                {
                    user = $0.key
                }
            }
        }
        guard let user else { return }
        throw Problem(
            .conflict,
            "The \(user.kind.rawValue) \(user.name) uses the \(key.kind.rawValue) \(key.name).",
            hint: "rota \(user.kind == .job ? "job edit" : "policy rm") \(user.name)"
        )
    }

    private static func uses(of key: ObjectKey, _ spec: Value) -> [ObjectKey] {
        [ObjectKind.channel, .template].flatMap { kind in
            places(of: key, spec).compactMap { $0[kind.rawValue]?.string }.map {
                ObjectKey(tenant: key.tenant, kind: kind, name: $0)
            }
        }
    }
}
