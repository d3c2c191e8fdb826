package import Fields
package import Vocabulary

/// One problem with a job, member or store, tracked until its closing has been reported.
package struct Incident: Equatable, Sendable {
    /// The reason an incident was closed.
    package enum Ending: String, CaseIterable, Sendable {
        /// The subject is healthy again.
        case recovered
        /// The run or pending start has ended, although nothing was fixed.
        case ended
        /// The job was paused, so it is no longer due.
        case paused
        /// Its job or channel was deleted, or its member removed.
        case deleted
    }

    /// The deduplication key of incidents: at most one is open per topic.
    package struct Topic: Hashable, Sendable {
        package private(set) var tenant: String
        package private(set) var kind: Kind
        /// The name of the job, app, channel or member.
        package private(set) var subject: String

        package init(_ kind: Kind, _ subject: String, in tenant: String) {
            self.tenant = tenant
            self.kind = kind
            self.subject = subject
        }
    }

    /// The escalation state of one policy for this incident.
    package struct Progress: Equatable, Sendable {
        /// The number of escalation levels notified so far.
        package internal(set) var levels: Int
        package internal(set) var notifiedAt: Instant
        /// Whether the last notified level was unreachable, which makes the next due immediately.
        var isExpedited = false
    }

    /// A recipient who was alerted, and therefore also receives the closing message.
    package struct Listener: Equatable, Sendable {
        package private(set) var address: MessageAddress
        package private(set) var policy: String
        package private(set) var since: Instant

        /// The recipient's approximate stored size, in bytes, with 70 for field names and the time.
        var size: Int {
            address.channel.utf8.count + address.recipient.utf8.count + policy.utf8.count + 70
        }
    }

    /// The key in ``facts`` for the reason the incident was opened.
    package static let reasonFact = "reason"
    /// The delay after which a start is listed as late, even if no policy considers it late.
    package static let lateThreshold = Duration.seconds(900)
    /// The subject of incidents about the store, which has no name of its own.
    package static let storeSubject = "store"
    /// The subject of the incident raised when no node is alive.
    package static let nodesSubject = "all nodes"
    /// The subject of the incident raised when the notifier has stalled, by its former name.
    package static let notifierSubject = "courier"
    /// The subject of the incident raised when events were removed before the notifier read them.
    package static let eventsSubject = "run events"
    /// The subjects that are not the name of an object or a member.
    package static let fixedSubjects = [storeSubject, nodesSubject, notifierSubject, eventsSubject]

    package private(set) var id: String
    package private(set) var topic: Topic
    package private(set) var since: Instant
    /// Details of the latest occurrence, available to templates.
    package var facts: [String: String]
    /// The reason with its code and values; `nil` if only its sentence is stored, in `facts`.
    var codedReason: Value?
    /// Keys for the distinct problems that this incident has alerted on; unrelated to ``cause``.
    var causes: [String] = []
    /// When the latest cause was added; earlier acknowledgements do not cover it.
    var lastCauseAt: Instant?
    package var labels: [String] = []
    /// The number of occurrences, between which runs may have succeeded.
    package var count = 1
    package var closed: Instant?
    package internal(set) var ending = Ending.recovered
    /// When it last occurred.
    package internal(set) var last: Instant
    /// When the subject became healthy, if that is still too recent to close the incident.
    package internal(set) var healthySince: Instant?
    /// How long the subject must stay healthy; set only if the incident is flapping.
    package internal(set) var settleTime: Duration?
    /// The job's UID, which distinguishes it from other jobs that had the same name.
    package var job: UID?
    /// Whether the job is paused, which suspends escalation and reminders.
    package internal(set) var isPaused = false
    /// The topic of the incident that caused this one, and whose alert inhibits this one's.
    package var cause: Topic?
    /// The fencing token of the latest failure of each schedule that has not succeeded since, or
    /// the recipients whose last mail was not sent.
    var failures: [String: Int] = [:]
    /// Whether a run of the job has begun since the problem was last seen; this is not stored.
    var hasSeenStart = false
    /// Whether PagerDuty has been notified of an acknowledgement.
    var isAcknowledged = false
    /// How many times an alert was repeated because its receipt reported it as undelivered.
    var resends = 0
    /// False for an incident that a master has detected and shows, but that is not in the store.
    package private(set) var isStored = true
    package internal(set) var progress: [String: Progress] = [:]
    package internal(set) var listeners: [Listener] = []
    /// The recipients whose message for the current round has not been generated yet.
    package internal(set) var pendingListeners: [Listener] = []
    /// Whether a recipient was omitted because ``audienceBytes`` was exceeded.
    package internal(set) var isAudienceFull = false
    /// The number of notification rounds so far.
    package internal(set) var rounds = 0

    package init(
        _ topic: Topic,
        since: Instant,
        seen: Instant? = nil,
        reason: String,
        run: RunRecord? = nil,
        job: JobSpec? = nil
    ) {
        id = Self.id(of: topic, [(seen ?? since).description, run?.id.text ?? ""])
        self.topic = topic
        self.since = since
        last = seen ?? since
        self.job = run?.key.job
        facts = [Self.reasonFact: reason.truncated(to: 300)]
        if let job { record(job) }
        self[.run] = run?.id.text
        self[.node] = run?.node.text
        self[.instant] = run?.key.scheduledTime.description
        self[.attempt] = run.map { "\($0.key.attempt)" }
        self[.shard] = run?.key.shard.description
    }

    /// Copies the fields of its job by which policies and silences decide.
    mutating func record(_ job: JobSpec) {
        (labels, self[.owner]) = (job.labels, job.owner)
        self[.alertAfter] = job.alerts.failuresInARow > 1 ? "\(job.alerts.failuresInARow)" : nil
        self[.quiet] = job.alerts.quiet
        self[.quietZone] = job.alerts.quiet == nil ? nil : job.timeZone
    }

    /// A copy for display that names no policy or recipient, with `change` applied to its reason.
    package func withoutRecipients(mappingTexts change: (String) -> String) -> Self {
        var copy = self
        (copy.listeners, copy.pendingListeners, copy.progress) = ([], [], [:])
        copy.facts = facts.mapValues(change)
        copy.codedReason = codedReason.map { _ in reason.mappingTexts(change).asValue }
        return copy
    }

    /// Creates an unstored incident detected by a master; `detail` identifies it within `topic`.
    package init(seen topic: Topic, detail: String?, since: Instant, reason: String) {
        self.init(topic, since: since, reason: reason)
        id = Self.id(of: topic, [detail ?? ""])
        isStored = false
    }

    /// Returns a sample failure with every fact set, for filling in templates.
    package static func example(in tenant: String, at now: Instant) -> Self {
        var incident = Self(Topic(.failed, "report", in: tenant), since: now, reason: "exit 1")
        incident[.owner] = "ada"
        incident[.run] = "01JD8ZQ4V0R6T3N5K7M9P2XWYB"
        incident[.node] = "web1"
        incident[.instant] = Instant(unixSeconds: now.unixSeconds).description
        incident[.attempt] = "1"
        incident[.shard] = Shard.whole.description
        return incident
    }

    /// Whether the incident is about a start that was not made, and no run has begun since.
    package var awaitsStart: Bool { self[.instant] != nil && self[.run] == nil && !hasSeenStart }

    package mutating func describe(_ reason: Reason) {
        facts[Self.reasonFact] = reason.text.truncated(to: 600)
        codedReason = reason.asValue
    }

    /// Resets to `now` the times that are in the future, because a fast clock wrote them.
    mutating func dropTimesAhead(of now: Instant) {
        func corrected(_ time: Instant) -> Instant { time.isAhead(of: now) ? now : time }
        (since, last) = (corrected(since), corrected(last))
        (healthySince, lastCauseAt) = (healthySince.map(corrected), lastCauseAt.map(corrected))
        progress = progress.mapValues { modified($0) { $0.notifiedAt = corrected($0.notifiedAt) } }
        let overlap = self[.overlap].flatMap(Instant.init(rfc3339:))
        if overlap?.isAhead(of: now) == true { self[.overlap] = now.description }
    }

    /// The id under which masters showed the incident before it was stored.
    var provisionalID: String { Self.id(of: topic, [""]) }

    private static func id(of topic: Topic, _ more: [String]) -> String {
        String(
            Message.id(of: [topic.tenant, topic.kind.rawValue, topic.subject] + more).prefix(14)
        )
    }

    /// The job as selectors see it; for other subjects, only the name is set.
    package var candidate: JobSelector.Candidate {
        JobSelector.Candidate(topic.subject, labels: labels, owner: self[.owner])
    }

    /// Whether the incident is flapping: the problem came back soon after a recovery.
    package var isUnstable: Bool { settleTime != nil }

    /// Whether users see the incident.
    package var isListed: Bool { closed == nil && !isHeld }

    /// Whether the incident is hidden and sends no alerts, because its job missed its turn after an
    /// upstream job while paused, and is still paused.
    var isHeld: Bool { isPaused && self[.cut] != nil }
}

extension Incident {
    /// The keys of ``facts`` that Rota's own logic depends on.
    package enum Fact: String, Sendable {
        case run, node, instant, attempt, shard, owner
        /// The job's `alerts`, and the time zone of its quiet hours.
        case alertAfter = "alerts_after", quiet = "alerts_quiet", quietZone = "alerts_zone"
        /// When a scheduled time was last skipped because of overlap.
        case overlap
        /// Present if the job missed its turn after an upstream job because it was paused.
        case cut
        /// The run's final state, if the incident closed because the run ended.
        case end
        /// Who has recorded that outcome by hand.
        case markedBy = "marked_by"
        /// Present if ``ending`` is `deleted`, for compatibility with 0.2.0 notifiers.
        case deleted
    }

    package subscript(fact: Fact) -> String? {
        get { facts[fact.rawValue] }
        set { facts[fact.rawValue] = newValue }
    }
}

extension Incident: Document {
    package static let blank = modified(Self(.blank, since: .epoch, reason: "")) {
        $0.id = ""
        $0.facts = [:]
    }

    package static let table = FieldTable<Self>(
        Topic.table.fields.map { $0.within(\.topic) },
        basicFields,
        stateFields,
        audienceFields
    )

    private static let basicFields: [Field<Self>] = [
        Field("id", \.id, .anyText, help: "The id used to acknowledge the incident."),
        Field("since", \.since, .instant, help: "When the incident began.").markedRequired
            .then { incident, _ in incident.last = incident.since },  // The default for `last`.
        Field("closed", \.closed, .instant, help: "When the incident was closed."),
        Field(
            "facts",
            \.facts,
            .map(of: .anyText, count: .max),
            help: "Details of the latest occurrence, for templates."
        )
        .alwaysEncoded,
        Field("labels", \.labels, .anyStrings, help: "The job's labels."),
        Field("count", \.count, .anyInteger, help: "How often the problem has occurred.")
            .alwaysEncoded,
    ]

    private static let uidFormat = Format.anyText.mapped({ UID($0) }, back: \.text)

    private static let stateFields: [Field<Self>] = [
        Field("ending", \.ending, .enumeration, help: "Why the incident was closed."),
        Field("last", \.last, .instant, help: "When the problem last occurred.")
            .encoded { $0.last != $0.since },
        Field("well", \.healthySince, .instant, help: "When the job or member became healthy."),
        Field(
            "calm",
            \.settleTime,
            .duration(in: .zero ... .seconds(86_400)),
            help: "How long the job or member must stay healthy before the incident closes."
        ),
        Field("job", \.job, uidFormat, help: "The uid of the affected job."),
        Field("paused", \.isPaused, .flag, help: "Whether the affected job is paused."),
        Field("cause", \.cause, .document(defaults: .blank), help: "The incident that caused it."),
        Field(
            "failures",
            \.failures,
            .map(of: .anyInteger, count: .max),
            help: "For each failing schedule of the job, its last failed run's fencing token."
        ),
        Field("coded", \.codedReason, .data, help: "The incident's reason, as a code with values."),
        Field("causes", \.causes, .anyStrings, help: "The incident's distinct causes so far."),
        Field("last_cause", \.lastCauseAt, .instant, help: "When the latest cause was added."),
        Field("recalls", \.resends, .anyInteger, help: "The number of times its alert was resent."),
        Field(
            "acknowledged",
            \.isAcknowledged,
            .flag,
            help: "Whether PagerDuty was notified that the incident is acknowledged."
        ),
    ]

    /// The notification fields, whose unreadable timestamps default to the incident's start.
    private static let audienceFields: [Field<Self>] = [
        Field("rounds", \.rounds, .anyInteger, help: "The number of notification rounds.")
            .alwaysEncoded,
        Field(
            "policies",
            \.progress,
            Progress.byPolicy(since: .epoch),
            help: "The escalation progress of each policy.",
            narrowed: { Progress.byPolicy(since: $0.since) }
        ).alwaysEncoded,
        listeners("told", \.listeners, help: "The recipients to notify when the incident closes."),
        listeners(
            "untold",
            \.pendingListeners,
            help: "The recipients not yet notified in this round."
        ),
        Field("full", \.isAudienceFull, .flag, help: "Whether the recipient limit was exceeded."),
    ]

    private static func listeners(
        _ name: String,
        _ path: Field<Self>.Path<[Listener]>,
        help: String
    ) -> Field<Self> {
        Field(name, path, Listener.list(since: .epoch), help: help) {
            Listener.list(since: $0.since)
        }
    }

    /// Decodes ``value``; returns `nil` if the start time is missing or the kind is unknown.
    package init?(_ value: Value) { self.init(complete: value) }

    package var value: Value { encoded }
}

extension Incident.Topic: Document {
    package static let blank = Self(.failed, "", in: "")

    /// The topic's fields, which are stored inline with the incident's.
    package static let table = FieldTable<Self>([
        Field("tenant", \.tenant, .anyText, help: "The incident's tenant."),
        Field("kind", \.kind, .enumeration, help: "The kind of incident.").markedRequired,
        Field("subject", \.subject, .anyText, help: "The affected job or member."),
    ])
}

extension Incident.Progress: Document {
    package static let blank = Self(levels: 0, notifiedAt: .epoch)

    package static let table = FieldTable<Self>([
        Field("levels", \.levels, .anyInteger, help: "The number of escalation levels notified.")
            .alwaysEncoded,
        Field("at", \.notifiedAt, .instant, help: "When an escalation level was last notified.")
            .alwaysEncoded,
        Field("hurried", \.isExpedited, .flag, help: "Whether to escalate without waiting."),
    ])

    fileprivate static func byPolicy(since: Instant) -> Format<[String: Self]> {
        .map(of: .document(defaults: Self(levels: 0, notifiedAt: since)), count: .max)
    }
}

extension Incident.Listener: Document {
    package static let blank = Self(address: .blank, policy: "", since: .epoch)

    package static let table = FieldTable<Self>(
        MessageAddress.table.fields.map { $0.within(\.address) },
        [
            Field("policy", \.policy, .anyText, help: "The policy that selected this recipient."),
            Field("at", \.since, .instant, help: "When the recipient was alerted.").alwaysEncoded,
        ]
    )

    fileprivate static func list(since: Instant) -> Format<[Self]> {
        .list(of: .document(defaults: Self(address: .blank, policy: "", since: since)), count: .max)
    }
}
