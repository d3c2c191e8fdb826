// Something that is wrong until a fact says otherwise.

package import Fields
package import Vocabulary

/// One trouble of one job, member or store, from its beginning until its end has been told.
package struct Incident: Equatable, Sendable {
    /// How an incident has come to be over.
    package enum Ending: String, CaseIterable, Sendable {
        /// What was wrong is well again.
        case recovered
        /// Its run or its start is over, without anything having been fixed.
        case ended
        /// Its job was paused, and so is due no more.
        case paused
        /// Its job or channel was deleted, or its member removed.
        case deleted
    }

    /// At most one incident is open for each.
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

    /// How far one policy has come with it.
    package struct Progress: Equatable, Sendable {
        package internal(set) var levels: Int
        package internal(set) var toldAt: Instant
        /// Whether the last level could not be reached, so that the next one does not wait.
        var isHurried = false
    }

    /// Somebody who was told, and so hears of its end.
    package struct Listener: Equatable, Sendable {
        package private(set) var address: MessageAddress
        package private(set) var policy: String
        package private(set) var since: Instant

        /// About as many bytes as it takes in the ledger.
        var size: Int {
            address.channel.utf8.count + address.recipient.utf8.count + policy.utf8.count + 70
        }
    }

    /// The name of the one of its ``facts`` that says why it was opened.
    package static let reasonFact = "reason"
    /// A start that is overdue by so much is in the list, also if no policy calls it late.
    package static let lateness = Duration.seconds(900)
    /// What an incident of the store is of, which has no name of its own.
    package static let storeSubject = "store"
    /// The same of the incident that no node is alive.
    package static let nodesSubject = "all nodes"
    /// The same of the incident that events were removed before the notifier read them.
    package static let eventsSubject = "run events"

    package private(set) var id: String
    package private(set) var topic: Topic
    package private(set) var since: Instant
    /// What templates can print of its last occurrence.
    package var facts: [String: String]
    /// Its reason with code and values; `nil` if only the sentence among its facts is stored.
    var codedReason: Value?
    /// The causes that it has had, each of which was worth an alert.
    var causes: [String] = []
    /// When it last got a further cause, which no earlier acknowledgement covers.
    var lastCauseAt: Instant?
    package var labels: [String] = []
    /// How often it has occurred in a row.
    package var count = 1
    package var closed: Instant?
    package internal(set) var ending = Ending.recovered
    /// When it last occurred.
    package internal(set) var last: Instant
    /// Since when its subject has been well, while that is too short to call it over.
    package internal(set) var wellSince: Instant?
    /// Of one that comes and goes: for how long its subject has to stay well.
    package internal(set) var calm: Duration?
    /// Which job of that name it is of.
    package var job: UID?
    /// Whether its job is paused, which holds escalation and reminders.
    package internal(set) var isPaused = false
    /// Another trouble that explains it; whoever hears of that one is spared this.
    package var cause: Topic?
    /// The fence of the newest failure of each schedule that has not gone well since.
    var failures: [String: Int] = [:]
    /// Whether incident tools were told that somebody has taken it on.
    var isAcknowledged = false
    /// How often somebody was told again, because a receipt said that it had reached nobody.
    var recalls = 0
    package private(set) var isStored = true
    package internal(set) var progress: [String: Progress] = [:]
    package internal(set) var listeners: [Listener] = []
    /// Those whose message of the present round is not written yet.
    package internal(set) var untold: [Listener] = []
    /// Whether somebody was left out for want of room; see ``audienceBytes``.
    package internal(set) var isFull = false
    /// How often it was told.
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
        labels = job?.labels ?? []
        facts = [Self.reasonFact: reason.cut(to: 300)]
        self[.owner] = job?.owner
        self[.run] = run?.id.text
        self[.node] = run?.node.text
        self[.instant] = run?.key.instant.description
        self[.attempt] = run.map { "\($0.key.attempt)" }
        self[.shard] = run?.key.shard.description
    }

    /// A trouble that a master sees and nobody stores; `detail` tells several of one topic apart.
    package init(seen topic: Topic, detail: String?, since: Instant, reason: String) {
        self.init(topic, since: since, reason: reason)
        id = Self.id(of: topic, [detail ?? ""])
        isStored = false
    }

    /// A failure that never was, with every fact, to fill templates from.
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

    /// The id that it has had while only masters saw it.
    var seenID: String { Self.id(of: topic, [""]) }

    private static func id(of topic: Topic, _ more: [String]) -> String {
        String(
            Message.id(of: [topic.tenant, topic.kind.rawValue, topic.subject] + more).prefix(14)
        )
    }

    package var isUnstable: Bool { calm != nil }

    /// Whether people are shown it: a chain that a pause has cut is no news while that lasts.
    package var isListed: Bool { closed == nil && !isHeld }

    var isHeld: Bool { isPaused && self[.cut] != nil }
}

extension Incident {
    /// The ``facts`` that the product itself goes by.
    package enum Fact: String, Sendable {
        case run, node, instant, attempt, shard, owner
        /// When an instant was last skipped for overlap.
        case overlap
        /// It is there if a pause has cut a chain.
        case cut
        /// How the run has ended, of an incident that has ended with it.
        case end
        /// It is there if the ``ending`` is `deleted`, for notifiers of 0.2.0.
        case deleted
    }

    package subscript(fact: Fact) -> String? {
        get { facts[fact.rawValue] }
        set { facts[fact.rawValue] = newValue }
    }
}

extension Incident: Document {
    package static let blank: Self = {
        var incident = Self(.blank, since: .epoch, reason: "")
        incident.id = ""
        incident.facts = [:]
        return incident
    }()

    /// As the ledger keeps it.
    package static let table = FieldTable<Self>(
        Topic.table.fields.map { $0.within(\.topic) },
        course,
        standing,
        audience
    )

    private static let course: [Field<Self>] = [
        Field("id", \.id, .anyText, help: "By which it is acknowledged."),
        Field("since", \.since, .instant, help: "When it began.").demanded
            .then { incident, _ in incident.last = incident.since },
        Field("closed", \.closed, .instant, help: "When it ended."),
        Field("facts", \.facts, .map(of: .anyText, count: .max), help: "For templates.")
            .alwaysWritten,
        Field("labels", \.labels, .anyTexts, help: "Those of its job."),
        Field("count", \.count, .anyInteger, help: "How often it has occurred.").alwaysWritten,
    ]

    private static let uidFormat = Format.anyText.mapped({ UID($0) }, back: \.text)

    private static let standing: [Field<Self>] = [
        Field("ending", \.ending, .word, help: "How it has ended."),
        Field("last", \.last, .instant, help: "When it last occurred.")
            .written { $0.last != $0.since },
        Field("well", \.wellSince, .instant, help: "Since when its subject is well."),
        Field("calm", \.calm, .duration(in: .zero ... .seconds(86_400)), help: "For how long."),
        Field("job", \.job, uidFormat, help: "Its job's uid."),
        Field("paused", \.isPaused, .flag, help: "Whether its job is paused."),
        Field("cause", \.cause, .document(defaults: .blank), help: "What explains it."),
        Field("failures", \.failures, .map(of: .anyInteger, count: .max), help: "By schedule."),
        Field("coded", \.codedReason, .data, help: "Its reason, with code and values."),
        Field("causes", \.causes, .anyTexts, help: "Those that it has had."),
        Field("last_cause", \.lastCauseAt, .instant, help: "When it last got a further one."),
        Field("recalls", \.recalls, .anyInteger, help: "How often it was told again."),
        Field("acknowledged", \.isAcknowledged, .flag, help: "Whether tools were told so."),
    ]

    /// A time that cannot be read in these is the incident's beginning.
    private static let audience: [Field<Self>] = [
        Field("rounds", \.rounds, .anyInteger, help: "How often it was told.").alwaysWritten,
        Field(
            "policies",
            \.progress,
            Progress.byPolicy(since: .epoch),
            help: "How far each has come.",
            narrowed: { Progress.byPolicy(since: $0.since) }
        ).alwaysWritten,
        listeners("told", \.listeners, help: "Who hears of its end."),
        listeners("untold", \.untold, help: "Whose message of this round is not written yet."),
        Field("full", \.isFull, .flag, help: "Whether somebody was left out."),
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

    /// Reads what ``value`` wrote; `nil` without a beginning and a kind that this release knows.
    package init?(_ value: Value) { self.init(whole: value) }

    package var value: Value { written }
}

extension Incident.Topic: Document {
    package static let blank = Self(.failed, "", in: "")

    /// They stand among the fields of the incident.
    package static let table = FieldTable<Self>([
        Field("tenant", \.tenant, .anyText, help: "Whose it is."),
        Field("kind", \.kind, .word, help: "What is wrong.").demanded,
        Field("subject", \.subject, .anyText, help: "With which job or member."),
    ])
}

extension Incident.Progress: Document {
    package static let blank = Self(levels: 0, toldAt: .epoch)

    package static let table = FieldTable<Self>([
        Field("levels", \.levels, .anyInteger, help: "How many have been told.").alwaysWritten,
        Field("at", \.toldAt, .instant, help: "When it last told anybody.").alwaysWritten,
        Field("hurried", \.isHurried, .flag, help: "Whether the next level is due at once."),
    ])

    fileprivate static func byPolicy(since: Instant) -> Format<[String: Self]> {
        var defaults = blank
        defaults.toldAt = since
        return .map(of: .document(defaults: defaults), count: .max)
    }
}

extension Incident.Listener: Document {
    package static let blank = Self(address: .blank, policy: "", since: .epoch)

    package static let table = FieldTable<Self>(
        MessageAddress.table.fields.map { $0.within(\.address) },
        [
            Field("policy", \.policy, .anyText, help: "Which has named the address."),
            Field("at", \.since, .instant, help: "Since when.").alwaysWritten,
        ]
    )

    fileprivate static func list(since: Instant) -> Format<[Self]> {
        var defaults = blank
        defaults.since = since
        return .list(of: .document(defaults: defaults), count: .max)
    }
}

extension String {
    /// Whether it is `pattern`, whose last `*` stands for any rest.
    package func fits(_ pattern: String) -> Bool {
        pattern.hasSuffix("*") ? hasPrefix(pattern.dropLast()) : self == pattern
    }
}
