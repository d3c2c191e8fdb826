// A tenant's spec: its job defaults and its quotas.

package import CronEval
package import Fields
internal import Messages
package import Vocabulary

/// A tenant's settings, which are empty until they are configured.
package struct TenantSpec: Equatable, Sendable {
    package private(set) var description = ""
    /// The default values for job fields, as the user wrote them.
    package private(set) var defaults: [String: Value] = [:]
    package private(set) var quotas: [Quota: Int] = [:]

    private init() {}

    /// Reads the mapping under `spec`; with `zones` it checks the defaults, too.
    package init(_ value: Value, zones: ZoneCatalog? = nil) throws(Problem) {
        try self.init(checking: value, zones: zones, at: "#/spec")
    }

    /// The spec as a mapping that ``init(_:zones:)`` can parse.
    package var value: Value { encoded }

    /// Reassembles a spec from the two parts that ``stored`` returns.
    package init(stored spec: Value?, newerQuotas: Value?) throws(Problem) {
        try self.init(spec ?? [:])
        // Quotas introduced by a later release are ignored.
        for (name, limit) in newerQuotas?.object ?? [:] {
            if let quota = Quota(rawValue: name) { quotas[quota] = limit.integer.map { Int($0) } }
        }
    }

    /// The stored form: the part of ``value`` that every release can parse, and any newer quotas.
    package var stored: (spec: Value, laterQuotas: Value?) {
        let legacy = with(quotas: quotas.filter { Quota.legacyQuotas.contains($0.key) })
        let newer = quotas.filter { !Quota.legacyQuotas.contains($0.key) }
        return (legacy.value, newer.isEmpty ? nil : Quotas(limits: newer).encoded)
    }

    package static let quotasField = name(of: \.writtenQuotas)

    package func with(quotas: [Quota: Int]) -> Self {
        modified(self) { $0.quotas = quotas }
    }

    /// Returns a job's `spec` with omitted fields filled in from the defaults.
    ///
    /// `present` is the stored job that `spec` replaces, if any. A field that it also omits stays
    /// omitted, so applying an export, or one manifest twice, changes nothing.
    package func completing(_ spec: Value, replacing present: ObjectRecord?) -> Value {
        guard !defaults.isEmpty, var fields = spec.object else { return spec }
        let old = present.flatMap { ObjectDocument.spec(of: $0) }
        for (name, value) in defaults where (fields[name] ?? .null) == .null {
            let isSetInSchedule =
                name == JobSpec.name(of: \.timeZone)
                && spec.text(JobSpec.scheduleField).contains("TZ=")
            let wasOmitted = old != nil && old?[name] == nil
            if !isSetInSchedule, !wasOmitted { fields[name] = value }
        }
        return .object(fields)
    }
}

extension TenantSpec: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>(fields.map { $0.encoded { _ in true } })

    private static let fields: [Field<Self>] = [
        Field(
            "description",
            \.description,
            .shortText,
            help: "A description of the tenant.",
            example: "The web shop."
        ),
        Field(
            "defaults",
            \.defaults,
            .jobDefaults,
            help: "Default values for the fields that a new job omits."
        ),
        Field("quotas", \.writtenQuotas, .document, help: "The tenant's resource limits."),
    ]

    private var writtenQuotas: Quotas {
        get { Quotas(limits: quotas) }
        set { quotas = newValue.limits }
    }
}

/// A tenant's quotas as a mapping.
private struct Quotas: Document, Equatable {
    var limits: [Quota: Int] = [:]

    static let blank = Self()

    static let table = FieldTable<Self>(
        Quota.allCases.map { quota in
            Field(
                quota.rawValue,
                \.limits[quota],
                format(of: quota),
                help: quota.help,
                example: 100
            )
        }
    )

    private static func format(of quota: Quota) -> Format<Int> {
        guard quota == .logBytes else { return .integer(in: 0...1_000_000_000) }
        let size = Format.size(in: 0...1 << 50)
        return Format(size.shape, read: size.read, write: { .of($0) })  // Written without a unit.
    }
}

extension Format<[String: Value]> {
    /// The format of a tenant's job defaults, which are validated like a job's if zones are given.
    fileprivate static var jobDefaults: Self {
        let fields = JobSpec.table.descriptions.filter { $0.traits.contains(.tenantDefault) }
        let known = KnownNames(of: fields)
        let sample = JobSpec(task: .shell(ShellTask(command: "true")), schedule: "@daily").encoded
        return Self(.mapping(fields)) { value, location in
            let defaults = location.members(of: value, known: known)?
                .filter { known.contains($0) && $1 != .null }
            // The defaults are checked as the fields of a sample job; errors go to `location`.
            if let defaults, !location.context.isStored {
                _ = JobSpec.format.read(sample.with(defaults), location)
            }
            return defaults
        } write: {
            .object($0)
        }
    }
}
