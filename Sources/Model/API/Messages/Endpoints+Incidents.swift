// The endpoints that list, acknowledge and silence incidents.

package import Fields
package import Messages
package import Vocabulary

extension Incident.Kind: WireEnum {}
extension Incident.Ending: WireEnum {}

extension Endpoints {
    package static let incidents = GetEndpoint<Nothing, PageQuery, IncidentListing>(
        "/v1/incidents",
        "Lists open incidents",
        [.listsAllTenants]
    )
    package static let acknowledge = Endpoint<String, Nothing, QuietRequest, SilenceView>(
        method: .post,
        "/v1/incidents/{id}:acknowledge",
        "Acknowledges an incident, pausing its reminders and escalation"
    )
    package static let silences = GetEndpoint<Nothing, PageQuery, SilenceListing>(
        "/v1/silences",
        "Lists silences and acknowledgements"
    )
    package static let addSilence = Endpoint<Nothing, Nothing, SilenceRequest, SilenceView>(
        method: .post,
        "/v1/silences",
        "Temporarily silences notifications for matching jobs or nodes",
        statuses: [201]
    )
    package static let endSilence = Endpoint<String, Nothing, Nothing, SilenceView>(
        method: .delete,
        "/v1/silences/{id}",
        "Ends a silence"
    )
}

package typealias IncidentListing = Listing<IncidentView, Nothing>
package typealias SilenceListing = Listing<SilenceView, Nothing>

/// One incident of a job, a member or the store.
package struct IncidentView: PayloadStruct {
    static let exampleID: Value = "3e8b0d6a71c94f"

    package var id = ""
    package var tenant = ""
    package var kind = OpenEnum(Incident.Kind.failed)
    package var subject = ""
    package var since = Instant.epoch
    package var facts: [String: String] = [:]
    package var labels: [String] = []
    package var count = 1
    package var rounds = 0
    package var policies: [String: Escalation] = [:]
    package var notified: [Listener] = []
    package var unnotified: [Listener] = []
    package var isFull = false
    package var silence: SilenceView?
    package var isUnstable = false
    package var isPaused = false
    package var healthySince: Instant?
    package var listedAs: String?
    package var cause: String?

    package init() {}

    /// An open incident, and the `silence` that covers it.
    package init(_ incident: Incident, silence: Silence?) {
        id = incident.id
        tenant = incident.topic.tenant
        kind = OpenEnum(incident.topic.kind)
        subject = incident.topic.subject
        since = incident.since
        facts = incident.facts
        labels = incident.labels
        count = incident.count
        rounds = incident.rounds
        policies = incident.progress.mapValues {
            Escalation(levels: $0.levels, notified: $0.notifiedAt)
        }
        notified = incident.listeners.map(Listener.init)
        unnotified = incident.pendingListeners.map(Listener.init)
        isFull = incident.isAudienceFull
        self.silence = silence.map(SilenceView.init)
        isUnstable = incident.isUnstable
        isPaused = incident.isPaused
        healthySince = incident.healthySince
    }

    /// Why the incident was opened.
    package var reason: String { facts[Incident.reasonFact] ?? "" }

    package static let table = FieldTable<Self>(
        [
            .always("id", \.id, "The incident's id, used to acknowledge it.", as: exampleID),
            .tenant(\.tenant),
            .always("kind", \.kind, "The kind of incident."),
            .always(
                "subject",
                \.subject,
                "The affected job, app, channel or member.",
                as: "report"
            ),
            .always("since", \.since, "When it began."),
            .always(
                "facts",
                \.facts,
                "The incident details available to templates.",
                as: ["node": "web1"]
            ),
            .defaulted("labels", \.labels, "The affected job's labels.", as: ["etl"]),
            .always("count", \.count, "How often the problem has occurred in this incident."),
        ],
        [
            .always(
                "rounds",
                \.rounds,
                "How many times notifications about this incident have gone out."
            ),
            .always(
                "policies",
                \.policies,
                "The escalation progress of each policy.",
                as: ["ops": Escalation.example ?? .null]
            ),
            .defaulted(
                "told",
                \.notified,
                "The recipients who were notified of the incident; they are also notified "
                    + "when it is resolved."
            ),
            .defaulted(
                "untold",
                \.unnotified,
                "The recipients who are due to be notified, but whose message has not been "
                    + "created yet."
            ),
            .defaulted(
                "full",
                \.isFull,
                "Whether someone was not notified because the incident reached its "
                    + "recipient limit."
            ),
            .always(
                "silence",
                \.silence,
                "The silence or acknowledgement that mutes the incident, if any."
            ),
            .defaulted("unstable", \.isUnstable, "Whether the incident is flapping."),
            .defaulted(
                "paused",
                \.isPaused,
                "Whether the affected job is paused, which suspends the incident's escalation."
            ),
            .healthySince(\.healthySince),
            .optional(
                "listed_as",
                \.listedAs,
                "The id of another incident of the same job, if the list of problems groups "
                    + "this one under it.",
                as: exampleID
            ),
            .optional(
                "cause",
                \.cause,
                "The id of the open incident that caused this one. Anyone notified of that "
                    + "incident gets no separate alert for this one.",
                as: exampleID
            ),
        ]
    )
}

extension IncidentView {
    /// One policy's progress in escalating an incident.
    package struct Escalation: PayloadStruct {
        package var levels = 0
        package var notified = Instant.epoch

        package static let table = FieldTable<Self>([
            .always("levels", \.levels, "The number of escalation levels notified so far."),
            .always("at", \.notified, "When the policy last sent a notification."),
        ])
    }

    /// A recipient of an incident's notifications.
    package struct Listener: PayloadStruct {
        package var channel = ""
        package var recipient = ""
        package var policy = ""
        package var since = Instant.epoch

        package init() {}

        init(_ listener: Incident.Listener) {
            channel = listener.address.channel
            recipient = listener.address.recipient
            policy = listener.policy
            since = listener.since
        }

        package static let table = FieldTable<Self>([
            .always("channel", \.channel, "The channel used for the notification.", as: "ops"),
            .recipient(\.recipient),
            .always("policy", \.policy, "The policy that selected this recipient.", as: "ops"),
            .always("at", \.since, "When the recipient was added to the incident."),
        ])
    }
}

/// A period in which no new notifications are sent for matching incidents.
@dynamicMemberLookup
package struct SilenceView: PayloadStruct {
    private var record = Silence()
    package var selection: SelectionView?
    package var warnings: [String] = []

    package init() {}

    package init(_ silence: Silence) { record = silence }

    /// Forwards to the silence's properties; clients do not receive `since`.
    package subscript<Property>(dynamicMember path: KeyPath<Silence, Property>) -> Property {
        record[keyPath: path]
    }

    package static let table = FieldTable<Self>([
        .always("id", \.record.id, "The silence's id, used to end it.", as: "adfedd18d0"),
        .tenant(\.record.tenant),
        .optional("subject", \.record.subject, "The silenced jobs or nodes.", as: "etl/*"),
        .optional(
            "incident",
            \.record.incident,
            "For an acknowledgement: the incident that it covers.",
            as: IncidentView.exampleID
        ),
        .optional("from", \.record.start, "When the silence begins, if it was planned ahead."),
        .always("until", \.record.until, "When the silence ends."),
        .always("by", \.record.author, "The user who created the silence.", as: "ada"),
        .always("reason", \.record.reason, "The reason for the silence.", as: "moving the disk"),
        .optional("jobs", \.selection, "For a new silence: the jobs that it selects."),
        .defaulted(
            "warnings",
            \.warnings,
            "For a new silence: its terms that match nothing.",
            as: ["no job matches etl/*"]
        ),
    ])
}

/// The duration of a silence or acknowledgement, and the reason for it.
package struct QuietRequest: PayloadStruct {
    package var length: Duration?
    package var reason = ""

    package static let table = FieldTable<Self>([
        .optional(
            "for",
            \.length,
            "How long to mute notifications, from 1s to 90d. The default is 1d for an "
                + "acknowledgement and 1h for a silence.",
            as: "2h"
        ),
        .defaulted("reason", \.reason, "The reason for the silence.", as: "moving the disk"),
    ])
}

package struct SilenceRequest: PayloadStruct {
    package var subject = ""
    package var start: Instant?
    package var quiet = QuietRequest()

    package static let table = FieldTable<Self>(
        [
            .defaulted(
                "subject",
                \.subject,
                "The jobs or nodes, separated by commas. " + JobSelector.help,
                as: "etl/*"
            ),
            .optional(
                "from",
                \.start,
                "When the silence starts, at most a year ahead; the duration in `for` is "
                    + "counted from this time."
            ).rejectingNull,
        ],
        .fields(of: \.quiet)
    )
}
