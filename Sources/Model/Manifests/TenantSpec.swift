// What is said of a tenant: its defaults and its quotas.

package import CronEval
package import Vocabulary

/// A tenant's settings; one that nobody has set anything for has an empty one.
package struct TenantSpec: Equatable, Sendable {
    /// The fields of a job that a tenant may have a default for.
    package static let defaultFields = [
        "time_zone", "owner", "keep", "timeout", "kill_grace", "retries", "overlap", "misfire",
        "start_deadline", "catch_up_window", "node_loss", "store_loss", "where", "route",
    ]

    private var description = ""
    private var defaults: [String: Value] = [:]
    package private(set) var quotas: [Quota: Int] = [:]

    /// Reads the mapping under `spec`; with `zones` it checks the defaults, too.
    package init(_ value: Value, zones: ZoneCatalog? = nil) throws(Problem) {
        try MappingReader.read(value, at: "#/spec", known: ["description", "defaults", "quotas"]) {
            fields in
            func part(_ name: String, _ known: [String]) -> MappingReader? {
                MappingReader(
                    fields[name] ?? [:],
                    at: fields.place(name),
                    known: known,
                    faults: fields.faults
                )
            }
            description = fields.text("description", limit: 1_000) ?? ""
            let (limits, given) = (
                part("quotas", Quota.allCases.map(\.rawValue)), part("defaults", Self.defaultFields)
            )
            for quota in Quota.allCases {
                quotas[quota] =
                    quota == .logBytes
                    ? limits?.size(quota.rawValue, in: 0...(1 << 50))
                    : limits?.integer(quota.rawValue, in: 0...1_000_000_000)
            }
            for name in Self.defaultFields { defaults[name] = given?[name] }
            guard let zones else { return }
            let sample = Value.object(defaults).with(["shell": "true", "schedule": "@daily"])
            _ = SpecReader.read(sample, at: "#/defaults", zones: zones, faults: fields.faults)
        }
    }

    /// What ``init(_:zones:)`` reads back.
    package var value: Value {
        let limits = quotas.map { ($0.rawValue, Value.of($1)) }
        return [
            "description": .string(description), "defaults": .object(defaults),
            "quotas": .object(Dictionary(uniqueKeysWithValues: limits)),
        ]
    }

    /// Puts together what ``stored`` has parted.
    package init(stored spec: Value?, laterQuotas: Value?) throws(Problem) {
        try self.init(spec ?? [:])
        // Those of a later release are passed over.
        for (name, limit) in laterQuotas?.object ?? [:] {
            if let quota = Quota(rawValue: name) { quotas[quota] = limit.integer.map { Int($0) } }
        }
    }

    /// Its ``value`` as far as every release reads it, and the other quotas if it has any.
    package var stored: (spec: Value, laterQuotas: Value?) {
        var earliest = self
        earliest.quotas = quotas.filter { Quota.earliest.contains($0.key) }
        var later = self
        later.quotas = quotas.filter { !Quota.earliest.contains($0.key) }
        return (earliest.value, later.quotas.isEmpty ? nil : later.value["quotas"])
    }

    /// A job's `spec` with the defaults for what it leaves out.
    ///
    /// A field that the `present` job leaves out as well stays out. So applying an export, or one
    /// manifest twice, changes nothing.
    package func completing(_ spec: Value, replacing present: ObjectRecord?) -> Value {
        guard !defaults.isEmpty, var fields = spec.object else { return spec }
        let old = present.flatMap { ObjectDocument.value(of: $0)["spec"] }
        for (name, value) in defaults where fields[name] ?? .null == .null {
            let isSaidOtherwise = name == "time_zone" && spec.text("schedule").contains("TZ=")
            if !isSaidOtherwise, old == nil || old?[name] != nil { fields[name] = value }
        }
        return .object(fields)
    }
}
