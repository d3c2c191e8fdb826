// The kinds of object that people write manifests of.

package import CronEval
package import Fields
internal import Messages
package import Vocabulary

/// A kind of object with a spec; each may refer only to those before it, and to its own.
package enum ManifestKind: String, CaseIterable, Sendable {
    case calendar, pool, channel, template, policy, job

    /// The type whose table has the fields of its `spec`.
    private var spec: any Document.Type {
        switch self {
        case .calendar: CalendarSpec.self
        case .pool: PoolSpec.self
        case .channel: ChannelSpec.self
        case .template: TemplateSpec.self
        case .policy: PolicySpec.self
        case .job: JobSpec.self
        }
    }

    /// What its `spec` may be.
    package var shape: Shape { spec.shape }

    /// Checks a `spec` that somebody wrote, and answers it as it is stored and shown.
    ///
    /// A channel's secrets are still in the answer, and in no fault.
    ///
    /// - Throws: All faults at once, each below `pointer`.
    package func checked(
        _ value: Value,
        zones: ZoneCatalog,
        at pointer: String
    ) throws(Problem) -> Value {
        let document = try spec.init(checking: value, zones: zones, at: pointer)
        return switch self {
        case .calendar, .pool, .job: document.written
        // These keep their writer's own form, such as `60s` or a list of one.
        case .channel, .template, .policy: .object(value.object?.filter { $1 != .null } ?? [:])
        }
    }
}

extension Document {
    fileprivate static var shape: Shape { format.shape }
}
