// The endpoints that list, acknowledge and silence incidents.

package import Fields
package import Messages
package import Vocabulary

extension Incident.Kind: WireEnum {}
extension Incident.Ending: WireEnum {}

extension Endpoints {
    package static let incidents = Endpoint<Nothing, PageQuery, Nothing, IncidentListing>(
        .get,
        "/v1/incidents",
        "Lists open incidents",
        [.listsAllTenants]
    )
    package static let acknowledge = Endpoint<String, Nothing, QuietRequest, SilenceView>(
        .post,
        "/v1/incidents/{id}:acknowledge",
        "Stops its reminders and its escalation for a time"
    )
    package static let silences = Endpoint<Nothing, PageQuery, Nothing, SilenceListing>(
        .get,
        "/v1/silences",
        "Lists silences and acknowledgements"
    )
    package static let addSilence = Endpoint<Nothing, Nothing, SilenceRequest, SilenceView>(
        .post,
        "/v1/silences",
        "Tells nothing new of some jobs for a time",
        statuses: [201]
    )
    package static let endSilence = Endpoint<String, Nothing, Nothing, SilenceView>(
        .delete,
        "/v1/silences/{id}",
        "Ends a silence"
    )
}

/// A page of incidents.
package typealias IncidentListing = Listing<IncidentView, Nothing>
/// A page of silences.
package typealias SilenceListing = Listing<SilenceView, Nothing>

/// One incident of a job, a member or the store.
package struct IncidentView: Payload {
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
        policies = incident.progress.mapValues(Escalation.init)
        notified = incident.listeners.map(Listener.init)
        unnotified = incident.pendingListeners.map(Listener.init)
        isFull = incident.isAudienceFull
        self.silence = silence.map(SilenceView.init)
        isUnstable = incident.isUnstable
        isPaused = incident.isPaused
        healthySince = incident.healthySince
    }

    /// Why it was opened.
    package var reason: String { facts[Incident.reasonFact] ?? "" }

    package static let table = FieldTable<Self>(
        [
            .always("id", \.id, "By which it is acknowledged.", as: exampleID),
            .tenant(\.tenant),
            .always("kind", \.kind, "What is wrong."),
            .always("subject", \.subject, "The job, app, channel or member.", as: "report"),
            .always("since", \.since, "When it began."),
            .always("facts", \.facts, "What templates can print of it.", as: ["node": "web1"]),
            .defaulted("labels", \.labels, "Those of its job.", as: ["etl"]),
            .always("count", \.count, "How often it has occurred in a row."),
        ],
        [
            .always("rounds", \.rounds, "How often it was told."),
            .always(
                "policies",
                \.policies,
                "How far each policy has come with it.",
                as: ["ops": Escalation.example ?? .null]
            ),
            .defaulted("told", \.notified, "Who has heard of it, and so hears of its end."),
            .defaulted("untold", \.unnotified, "Whose message of this round is not written yet."),
            .defaulted("full", \.isFull, "Whether somebody was left out for want of room."),
            .always("silence", \.silence, "The silence or acknowledgement that covers it."),
            .defaulted("unstable", \.isUnstable, "Whether it comes and goes."),
            .defaulted("paused", \.isPaused, "Whether its job is paused, which holds escalation."),
            .optional("well_since", \.healthySince, "If it has been well for too short a time."),
            .optional(
                "listed_as",
                \.listedAs,
                "The incident by which lists name its job, if that is another.",
                as: exampleID
            ),
            .optional(
                "cause",
                \.cause,
                "The open incident that explains it; whoever is told of that one is spared this.",
                as: exampleID
            ),
        ]
    )
}

extension IncidentView {
    /// One policy's progress in escalating an incident.
    package struct Escalation: Payload {
        package var levels = 0
        package var notified = Instant.epoch

        package init() {}

        init(_ progress: Incident.Progress) {
            levels = progress.levels
            notified = progress.notifiedAt
        }

        package static let table = FieldTable<Self>([
            .always("levels", \.levels, "How many of its levels have been told."),
            .always("at", \.notified, "When it last told anybody."),
        ])
    }

    /// A recipient of an incident's notifications.
    package struct Listener: Payload {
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
            .always("channel", \.channel, "By which channel.", as: "ops"),
            .defaulted("to", \.recipient, "Who, if not the channel's own.", as: "ada"),
            .always("policy", \.policy, "By which policy.", as: "ops"),
            .always("at", \.since, "Since when."),
        ])
    }
}

/// A period in which no new notifications are sent for matching incidents.
package struct SilenceView: Payload {
    package var id = ""
    package var tenant = ""
    package var subject: String?
    package var incident: String?
    package var start: Instant?
    package var until = Instant.epoch
    package var author = ""
    package var reason = ""

    package init() {}

    package init(_ silence: Silence) {
        id = silence.id
        tenant = silence.tenant
        subject = silence.subject
        incident = silence.incident
        start = silence.start
        until = silence.until
        author = silence.author
        reason = silence.reason
    }

    package static let table = FieldTable<Self>([
        .always("id", \.id, "By which it is ended.", as: "adfedd18d0"),
        .tenant(\.tenant),
        .optional("subject", \.subject, "The jobs or nodes that it covers.", as: "etl/*"),
        .optional(
            "incident",
            \.incident,
            "Of an acknowledgement: the one incident.",
            as: IncidentView.exampleID
        ),
        .optional("from", \.start, "When it begins, if it was planned."),
        .always("until", \.until, "When it ends."),
        .always("by", \.author, "Who has asked for it.", as: "ada"),
        .always("reason", \.reason, "Why.", as: "moving the disk"),
    ])
}

/// The duration of a silence or acknowledgement, and the reason for it.
package struct QuietRequest: Payload {
    package var length: Duration?
    package var reason = ""

    package init() {}

    package static let table = FieldTable<Self>([
        .optional(
            "for",
            \.length,
            "From 1s to 90d; by default 1d for an incident, else 1h.",
            as: "2h"
        ),
        .defaulted("reason", \.reason, "Why.", as: "moving the disk"),
    ])
}

/// A request to silence the incidents of some jobs or nodes.
package struct SilenceRequest: Payload {
    package var subject = ""
    package var start: Instant?
    package var quiet = QuietRequest()

    package init() {}

    package static let table = FieldTable<Self>(
        [
            .defaulted(
                "subject",
                \.subject,
                "A job or node; a last `*` stands for any rest.",
                as: "etl/*"
            ),
            .rejectingNull(
                .optional("from", \.start, "When it begins, within a year; `for` counts from then.")
            ),
        ],
        .fields(of: \.quiet)
    )
}
