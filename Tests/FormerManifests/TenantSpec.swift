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
}
