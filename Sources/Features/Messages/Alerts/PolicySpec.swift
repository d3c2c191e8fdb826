// The fields of a policy.

internal import CronEval
package import Fields
package import Vocabulary

/// The user-defined configuration of an alert policy.
package struct PolicySpec: Equatable, Sendable {
    /// The next recipients to notify if an incident stays open and unacknowledged.
    package struct Escalation: Equatable, Sendable {
        /// The delay after the previous level was notified.
        var wait = Duration.seconds(900)
        /// The channel to use, or `nil` for the policy's own.
        package var channel: String?
        package var recipients: [String] = []
    }

    var description = ""
    package var kinds: [Incident.Kind] = []
    package var channel = ""
    package var recipients: [String] = []
    /// A template's name or inline spec, or `nil` for the default wording.
    package var template: Value?
    var showsOutput = true
    /// The terms of a ``JobSelector``, or `nil` to match every job.
    package var jobs: [String]?
    var owner: String?
    var labels: [String] = []
    var failuresInARow = 1
    var longerThan = Duration.seconds(3_600)
    package var lateBy = Duration.seconds(60)
    var quiet: QuietHours?
    var timeZone = "UTC"
    var grouping = Duration.seconds(20)
    var reminder: Duration?
    package var escalations: [Escalation] = []
}

private let waits = Duration.seconds(1)...Duration.seconds(30 * 86_400)

extension PolicySpec: Document {
    package static let blank = Self()

    /// The most patterns in `jobs`.
    package static let jobLimit = 50

    package static let table = FieldTable<Self>(deliveryFields, selectorFields, timing)
        .requiring([\.kinds, \.channel])

    private static let deliveryFields: [Field<Self>] = [
        Field(
            "description",
            \.description,
            .shortText,
            help: "A description of the policy.",
            example: "Wakes the billing team."
        ),
        Field(
            "when",
            \.kinds,
            .incidentKinds,
            help:
                """
                The kinds of incident to alert on. With `succeeded`, every finished run is reported.
                """,
            example: ["failed", "lost"]
        ),
        Field(
            "channel",
            \.channel,
            .shortText,
            help: "The channel to notify first.",
            example: "ops"
        ),
        Field(
            "to",
            \.recipients,
            .names(),
            help: """
                The recipients, instead of the channel's own `to`. `{{owner}}` is the job's owner.
                """,
            example: "{{owner}}"
        ),
        Field(
            "template",
            \.template,
            .templateUse,
            help: "A template name or an inline template, to replace the default alert text.",
            example: "alert"
        ),
        Field(
            "output",
            \.showsOutput,
            .flag,
            help: "Whether chat and mail alerts, unless grouped, show the end of the run's log."
        ),
    ]

    private static let selectorFields: [Field<Self>] = [
        Field(
            "jobs",
            \.jobs,
            .names(count: jobLimit),
            help: "Only these jobs. " + JobSelector.help,
            example: "billing/*"
        ),
        Field("owner", \.owner, .shortText, help: "Only the jobs of this owner.", example: "ada"),
        Field(
            "labels",
            \.labels,
            .names(),
            help: "Only the jobs that have all of these labels.",
            example: ["nightly"]
        ),
        Field(
            "after",
            \.failuresInARow,
            .integer(in: 1...1_000),
            help: "The number of consecutive failed or lost runs that triggers an alert."
        ),
    ]

    private static let timing: [Field<Self>] = [
        Field(
            "longer_than",
            \.longerThan,
            .duration(in: waits),
            help: "For `too-long`: how long a run may take."
        ),
        Field(
            "late_by",
            \.lateBy,
            .duration(in: waits),
            help: "For `late`: how long a start may be overdue."
        ),
        Field(
            "quiet",
            \.quiet,
            .quietHours,
            help: """
                The hours in which no alerts are sent. Incidents still open afterwards are \
                reported then.
                """,
            example: "22:00-07:00"
        ),
        Field(
            "time_zone",
            \.timeZone,
            .zoneName,
            help: "The time zone of `quiet`.",
            example: "Europe/Berlin"
        )
        .known(as: "tz"),
        Field(
            "group",
            \.grouping,
            .duration(in: .zero ... .seconds(3_600)),
            help: "How long to collect chat and mail alerts before sending them as one message."
        ),
        Field(
            "repeat",
            \.reminder,
            .duration(in: waits),
            help: """
                How often to remind all recipients of an open incident, after the last escalation.
                """,
            example: "1d"
        ),
        Field(
            "escalate",
            \.escalations,
            .list(
                of: .document,
                count: 8,
                advice: "a list of at most 8 entries like {after, channel, to}"
            ),
            help: "The escalation levels to notify, in order, until the incident is acknowledged.",
            example: [["after": "15m", "channel": "phone"]]
        ),
    ]
}

extension PolicySpec.Escalation: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>([
        Field("after", \.wait, .duration(in: waits), help: "The delay after the previous level."),
        Field(
            "channel",
            \.channel,
            .text(bytes: 127),
            help: "The channel, if not the policy's own.",
            example: "phone"
        ),
        Field(
            "to",
            \.recipients,
            .names(),
            help: "The recipients, instead of the channel's own `to`.",
            example: "+15550100"
        ),
    ])
}

extension Format<[Incident.Kind]> {
    fileprivate static var incidentKinds: Self {
        let names = Incident.Kind.subscribable.map(\.rawValue)
        let kind = Format<Incident.Kind>.parsed(
            .word(names),
            advice: "one or more of \(names.joined(separator: ", "))",
            parse: { name in Incident.Kind.subscribable.first { $0.rawValue == name } },
            text: \.rawValue
        )
        let kinds = Format<[String]>.names().converted { written, location in
            written.compactMap { kind.read(.string($0), location) }
        } back: {
            $0.map(\.rawValue)
        }
        return kinds.described(as: .oneOf([kind.shape, .list(of: kind.shape, count: names.count)]))
    }
}

extension Format<String> {
    fileprivate static var zoneName: Self {
        text(bytes: 256).reading { value, location in
            // `isKnown` is `nil` without a zone catalog, and any name is then accepted.
            let isKnown = location.context.zones.map { $0.rules(named: value.string ?? "") != nil }
            guard let name = value.string, isKnown != false else {
                location.reportInvalid(value, write: "a zone such as Europe/Berlin")
                return nil
            }
            return name
        }
    }
}

extension PolicySpec {
    /// Returns the policy spec suggested for a tenant's first channel, as a user would write it.
    ///
    /// - Returns: `nil` if the channel has no recipient.
    package static func suggested(
        for channel: ChannelSpec,
        called channelName: String,
        kinds: [Incident.Kind] = Incident.Kind.standard
    ) -> Value? {
        var fields: [String: Value] = [
            name(of: \.kinds): .of(kinds.map(\.rawValue)),
            name(of: \.lateBy): .string(DurationText.format(Incident.lateThreshold)),
            name(of: \.channel): .string(channelName),
        ]
        if channel.recipients.isEmpty, let type = channel.type, type.needsRecipient {
            guard type.medium == .mail else { return nil }
            fields[name(of: \.recipients)] = "{{owner}}"
        }
        return .object(fields)
    }

    /// The jobs that meet all of `jobs`, `owner` and `labels`.
    package var selector: JobSelector {
        var selector = JobSelector(jobs ?? ["*"])
        selector.required = labels.map { .label($0) } + (owner.map { [.owner($0)] } ?? [])
        return selector
    }

    /// Returns the edits that copy this policy's `after` and `quiet` to a job's `alerts`, if
    /// `other` would alert the same people after fewer failures, or has no quiet hours.
    package func calmUndone(by other: Self) -> [String] {
        let shared = Set(kinds).intersection(other.kinds)
        guard channel == other.channel, recipients == other.recipients else { return [] }
        var edits: [String] = []
        if failuresInARow > other.failuresInARow, !shared.isDisjoint(with: [.failed, .lost]) {
            edits.append("alerts.after=\(failuresInARow)")
        }
        if let quiet, other.quiet == nil, shared.contains(where: \.isOfJob) {
            edits.append("alerts.quiet=\(quiet.text)")
        }
        return edits
    }

    package var selectsJobs: Bool { jobs != nil || owner != nil || !labels.isEmpty }

    /// The index of the default policy created by release 0.2.0, which misses newer incident kinds;
    /// `nil` if there is none, or another policy alerts on store outages.
    package static func outdated(among policies: [Self]) -> Int? {
        guard !policies.contains(where: { $0.kinds.contains(.storeTrouble) }) else { return nil }
        return policies.firstIndex { $0.kinds == Incident.Kind.legacyStandard && $0.jobs == nil }
    }
}
