// The kinds of object that people write manifests of, each described once.

package import CronEval
package import Fields
internal import Messages
package import Vocabulary

/// A kind of object with a spec; each may refer only to those before it, and to its own.
package enum ManifestKind: String, CaseIterable, Sendable {
    case calendar, pool, secret, channel, template, policy, job

    /// All that code which treats kinds alike has to know of one.
    struct Description {
        let objectKind: ObjectKind
        let plural: String
        let spec: any ObjectSpec.Type
        /// What its stored body is read as in full; `nil`: a mapping with a `spec`, leniently.
        let body: (any Document.Type)?
        let owner: ObjectKind.Owner
        let quota: Quota
        let referents: [ManifestKind]
        let isMessageRule: Bool
    }

    var described: Description {
        switch self {
        case .calendar:
            Description(
                objectKind: .calendar,
                plural: "calendars",
                spec: CalendarSpec.self,
                body: CalendarBody.self,
                owner: .tenantsWork,
                quota: .calendars,
                referents: [],
                isMessageRule: false
            )
        case .pool:
            Description(
                objectKind: .pool,
                plural: "pools",
                spec: PoolSpec.self,
                body: nil,
                owner: .tenantsSetup,
                quota: .pools,
                referents: [],
                isMessageRule: false
            )
        case .secret:
            Description(
                objectKind: .secret,
                plural: "secrets",
                spec: SecretSpec.self,
                body: nil,
                owner: .tenantsSetup,
                quota: .secrets,
                referents: [],
                isMessageRule: false
            )
        case .channel:
            Description(
                objectKind: .channel,
                plural: "channels",
                spec: ChannelSpec.self,
                body: nil,
                owner: .tenantsSetup,
                quota: .channels,
                referents: [.secret],
                isMessageRule: true
            )
        case .template:
            Description(
                objectKind: .template,
                plural: "templates",
                spec: TemplateSpec.self,
                body: nil,
                owner: .tenantsSetup,
                quota: .templates,
                referents: [],
                isMessageRule: true
            )
        case .policy:
            Description(
                objectKind: .policy,
                plural: "policies",
                spec: PolicySpec.self,
                body: nil,
                owner: .tenantsSetup,
                quota: .policies,
                referents: [.channel, .template],
                isMessageRule: true
            )
        case .job:
            Description(
                objectKind: .job,
                plural: "jobs",
                spec: JobSpec.self,
                body: Job.self,
                owner: .tenantsWork,
                quota: .jobs,
                referents: [.calendar, .pool, .secret, .channel, .template, .job],
                isMessageRule: false
            )
        }
    }

    /// What the list keeps its objects as.
    package var objectKind: ObjectKind { described.objectKind }
    /// As routes, topics and sentences have it.
    package var plural: String { described.plural }
    /// The kinds that its specs may name.
    package var referents: [Self] { described.referents }
    /// Whether notifiers go by its objects.
    package var isMessageRule: Bool { described.isMessageRule }
    /// What its `spec` is read as.
    package var specType: any NamedSpec.Type { described.spec }
    /// What its `spec` may be.
    package var shape: Shape { described.spec.shape }

    /// Checks a `spec` that somebody wrote, and answers it as it is stored and shown.
    ///
    /// Values that are to be sealed are still in the answer, and in no fault.
    ///
    /// - Throws: All faults at once, each below `pointer`.
    package func checked(
        _ value: Value,
        zones: ZoneCatalog,
        at pointer: String
    ) throws(Problem) -> Value {
        let document = try described.spec.init(checking: value, zones: zones, at: pointer)
        return switch self {
        case .calendar, .pool, .secret, .job: document.written
        // These keep their writer's own form, such as `60s` or a list of one.
        case .channel, .template, .policy: .object(value.object?.filter { $1 != .null } ?? [:])
        }
    }

    /// What a `spec` names, as far as this release can read it.
    package func references(in spec: Value) -> [Reference] {
        referents.isEmpty ? [] : described.spec.init(lenient: spec).references
    }
}

/// A type that is the `spec` of some manifests.
package protocol NamedSpec: Document {}

extension NamedSpec {
    /// What those manifests are about.
    package static var subject: Manifest.Subject {
        ManifestKind.allCases.first { $0.specType == Self.self }.map { .object($0) } ?? .tenant
    }
}

extension Document {
    fileprivate static var shape: Shape { format.shape }
}
