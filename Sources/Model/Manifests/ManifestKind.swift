// The kinds of object that have manifests, with one description for each.

package import CronEval
package import Fields
internal import Messages
package import Vocabulary

/// A kind of object with a spec; each may refer only to its own kind and to earlier cases.
package enum ManifestKind: String, CaseIterable, Sendable {
    case calendar, pool, secret, channel, template, policy, job

    /// How objects of this kind are stored, parsed and counted.
    var descriptor: (objectKind: ObjectKind, spec: any ObjectSpec.Type, quota: Quota) {
        switch self {
        case .calendar: (.calendar, CalendarSpec.self, .calendars)
        case .pool: (.pool, PoolSpec.self, .pools)
        case .secret: (.secret, SecretSpec.self, .secrets)
        case .channel: (.channel, ChannelSpec.self, .channels)
        case .template: (.template, TemplateSpec.self, .templates)
        case .policy: (.policy, PolicySpec.self, .policies)
        case .job: (.job, JobSpec.self, .jobs)
        }
    }

    /// The type that fully parses the stored body; `nil` if it is read leniently, as a mapping.
    var bodyType: (any Document.Type)? {
        switch self {
        case .calendar: CalendarBody.self
        case .job: Job.self
        case .pool, .secret, .channel, .template, .policy: nil
        }
    }

    /// The kinds that a spec of this kind may refer to.
    package var referencedKinds: [Self] {
        switch self {
        case .calendar, .pool, .secret, .template: []
        case .channel: [.secret]
        case .policy: [.channel, .template]
        case .job: [.calendar, .pool, .secret, .channel, .template, .job]
        }
    }

    /// The kind under which these objects are stored in the job list.
    package var objectKind: ObjectKind { descriptor.objectKind }
    /// The plural name used in routes, topics and messages, which also names the kind's quota.
    package var plural: String { descriptor.quota.rawValue }
    /// Whether objects of this kind configure alerts and messages.
    package var isMessageRule: Bool { self == .channel || self == .template || self == .policy }
    /// The type that parses a `spec` of this kind.
    package var specType: any NamedSpec.Type { descriptor.spec }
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
