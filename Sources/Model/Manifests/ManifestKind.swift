// The kinds of object that have manifests, with one description for each.

package import CronEval
package import Fields
internal import Messages
package import Vocabulary

/// A kind of object with a spec; each may refer only to its own kind and to earlier cases.
package enum ManifestKind: String, CaseIterable, Sendable {
    case calendar, pool, secret, channel, template, policy, job

    /// The properties of a kind that kind-independent code needs.
    struct Descriptor {
        let objectKind: ObjectKind
        let spec: any ObjectSpec.Type
        /// The type that fully parses the stored body; `nil` to parse it leniently as a mapping
        /// with a `spec`.
        var body: (any Document.Type)?
        var owner = ObjectKind.Owner.tenantSupporting
        let quota: Quota
        var referencedKinds: [ManifestKind] = []
    }

    var descriptor: Descriptor {
        switch self {
        case .calendar:
            Descriptor(
                objectKind: .calendar,
                spec: CalendarSpec.self,
                body: CalendarBody.self,
                owner: .tenantPrimary,
                quota: .calendars
            )
        case .pool: Descriptor(objectKind: .pool, spec: PoolSpec.self, quota: .pools)
        case .secret: Descriptor(objectKind: .secret, spec: SecretSpec.self, quota: .secrets)
        case .channel:
            Descriptor(
                objectKind: .channel,
                spec: ChannelSpec.self,
                quota: .channels,
                referencedKinds: [.secret]
            )
        case .template:
            Descriptor(objectKind: .template, spec: TemplateSpec.self, quota: .templates)
        case .policy:
            Descriptor(
                objectKind: .policy,
                spec: PolicySpec.self,
                quota: .policies,
                referencedKinds: [.channel, .template]
            )
        case .job:
            Descriptor(
                objectKind: .job,
                spec: JobSpec.self,
                body: Job.self,
                owner: .tenantPrimary,
                quota: .jobs,
                referencedKinds: [.calendar, .pool, .secret, .channel, .template, .job]
            )
        }
    }

    /// The kind under which these objects are stored in the job list.
    package var objectKind: ObjectKind { descriptor.objectKind }
    /// The plural name used in routes, topics and messages, which also names the kind's quota.
    package var plural: String { descriptor.quota.rawValue }
    /// The kinds that a spec of this kind may refer to.
    package var referencedKinds: [Self] { descriptor.referencedKinds }
    /// Whether objects of this kind configure alerts and messages.
    package var isMessageRule: Bool { self == .channel || self == .template || self == .policy }
    /// The type that parses a `spec` of this kind.
    package var specType: any NamedSpec.Type { descriptor.spec }
    /// The schema of a `spec` of this kind.
    package var shape: Shape { descriptor.spec.shape }

    /// Validates a user's `spec`, and returns it in the form that is stored and shown.
    ///
    /// Values that must be encrypted are still in the result, but never appear in an error.
    ///
    /// - Throws: All errors at once, each below `pointer`.
    package func checked(
        _ value: Value,
        zones: ZoneCatalog,
        at pointer: String
    ) throws(Problem) -> Value {
        let document = try descriptor.spec.init(checking: value, zones: zones, at: pointer)
        return switch self {
        case .calendar, .pool, .secret, .job: document.encoded
        // These kinds keep the form that the user wrote, such as `60s` or a one-element list.
        case .channel, .template, .policy: .object(value.object?.filter { $1 != .null } ?? [:])
        }
    }

    /// Returns the objects that `spec` refers to, as far as this release can parse it.
    package func references(in spec: Value) -> [Reference] {
        referencedKinds.isEmpty ? [] : descriptor.spec.init(lenient: spec).references
    }
}

/// A type that is the `spec` of some manifests.
package protocol NamedSpec: Document {}

extension NamedSpec {
    /// The subject of the manifests that have this spec type.
    package static var subject: Manifest.Subject {
        ManifestKind.allCases.first { $0.specType == Self.self }.map { .object($0) } ?? .tenant
    }
}

extension Document {
    fileprivate static var shape: Shape { format.shape }
}
