// One text for one recipient, and how far it has come.

internal import Documents
package import Fields
internal import Sealing
package import Vocabulary

/// A channel by its name, and one recipient there.
package struct MessageAddress: Hashable, Sendable {
    package private(set) var channel: String
    package private(set) var recipient: String

    package init(channel: String, recipient: String) {
        self.channel = channel
        self.recipient = Self.abridged(recipient)
    }

    private static func abridged(_ recipient: String) -> String { recipient.cut(to: 300) }
}

extension MessageAddress: Document {
    package static let blank = Self(channel: "", recipient: "")

    /// They stand among the fields of what has the address.
    package static let table = FieldTable<Self>([
        Field("channel", \.channel, .anyText, help: "By which it is reached."),
        Field("to", \.recipient, .anyText.mapped(abridged, back: \.self), help: "Who it is there."),
    ])
}

/// A message has one recipient, so that a refusal by one never repeats it for the others.
package struct Message: Equatable, Sendable {
    package enum State: String, CaseIterable, Sendable {
        case waiting, sending, sent, refused
        /// It could not be sent while it was still news.
        case expired
        /// It may have been sent, and costs too much to be sent again.
        case unknown
        /// Its run was ended first.
        case withdrawn

        package var isFinal: Bool { self != .waiting && self != .sending }
    }

    /// What it tells of an incident.
    package struct Alert: Equatable, Sendable {
        /// Empty for the end of a run that opens none.
        package private(set) var incident: String
        package private(set) var kind: Incident.Kind
        package private(set) var subject: String
        /// Whether it tells of the incident's end, whatever its ``ending``.
        package private(set) var isRecovery: Bool
        package internal(set) var ending: Incident.Ending?
        /// Of an end: what else is still wrong with its job.
        package internal(set) var remaining: Incident.Kind?
        package internal(set) var isUnstable = false
        /// Whether it only tells that somebody has taken the incident on.
        package internal(set) var isAcknowledgement = false
        /// Whether no work is lost yet.
        package internal(set) var isWarning = false
        /// When the incident began.
        package internal(set) var since: Instant?
        /// The name of the cluster, and the owner and labels of the job.
        package internal(set) var cluster = ""
        package internal(set) var owner = ""
        package internal(set) var labels: [String] = []
        /// The page of the console with all troubles of its tenant; empty if none is known.
        package internal(set) var overview = ""
    }

    package private(set) var id: String
    package private(set) var tenant: String
    package private(set) var address: MessageAddress
    package private(set) var created: Instant
    package var document: MessageDocument
    /// What has written it: `policy/NAME`, `job/NAME`, or somebody's name.
    package var source = ""
    package var job = ""
    package var run = ""
    package var alert: Alert?
    /// Whether the end of its run's log is added when it is sent.
    package var showsOutput = false
    /// Whether the log forgets its document once it is sent or given up.
    package var isPrivate = false
    /// A test is tried once, and shows its request.
    package var isTest = false
    package var state = State.waiting
    package var due: Instant
    package var tries = 0
    /// Whether an earlier try may have arrived.
    package var mayBeSent = false
    /// Whether the last try was refused; an alert is tried again all the same.
    package var wasRefused = false
    /// Whether it only keeps an alert from lapsing; it is tried once, and never stored.
    package var isRefresh = false
    /// The answer to the last try.
    package var answer = ""
    /// Where the provider can tell of its delivery; it is never stored.
    package var receiptURL = ""

    /// Messages with the same `key` for the same address are one message.
    package init(
        key: [String],
        tenant: String,
        to address: MessageAddress,
        _ document: MessageDocument,
        at now: Instant
    ) {
        id = Self.id(of: [tenant, address.channel, address.recipient] + key)
        self.tenant = tenant
        self.address = address
        self.document = document
        created = now
        due = now
    }

    package static func id(of words: [String]) -> String {
        String(Hashing.digest(JSON.bytes(.of(words))).description.prefix(20))
    }

    package var channelKey: ObjectKey {
        ObjectKey(tenant: tenant, kind: .channel, name: address.channel)
    }

    /// About as many bytes as it takes, in a commit or while it waits.
    package var size: Int { 1_000 + JSON.bytes(document.value).count }

    /// The same with no more of its document than the headline.
    package var abridged: Self {
        var message = self
        message.document = MessageDocument(title: document.headline)
        return message
    }

    /// A new message with the same text for the same recipient; one for each `key`.
    ///
    /// It is no alert: the incident goes its own way, and may be over.
    package func repeated(by author: String, key: String, at now: Instant) -> Self {
        var copy = Self(key: [id, author, key], tenant: tenant, to: address, document, at: now)
        copy.source = author
        copy.job = job
        copy.run = run
        copy.showsOutput = showsOutput
        copy.isTest = isTest
        return copy
    }

    /// Whether an earlier run than `run` has certainly not got it sent.
    package func beginsAnew(in run: String) -> Bool {
        self.run != run && !mayBeSent && [.refused, .expired, .withdrawn].contains(state)
    }

    /// The same for all that is told of one incident.
    package var thread: String { isOfIncident ? alert?.incident ?? id : id }

    /// Whether it tells of an incident, and so goes first and is tried for longest.
    package var isOfIncident: Bool { alert?.isOfRun == false }

    /// Whether it says that something is wrong.
    package var isBadNews: Bool {
        isOfIncident && alert?.isRecovery == false && alert?.isAcknowledgement == false
            && !isRefresh
    }
}

extension Message: Document {
    /// One whose state cannot be read may have been sent.
    package static let blank: Self = {
        var message = Self(key: [], tenant: "", to: .blank, .blank, at: .epoch)
        message.id = ""
        message.state = .unknown
        return message
    }()

    /// As the ledger keeps it; its document is kept apart, since that does not change with a try.
    package static let table = FieldTable<Self>(
        MessageAddress.table.fields.map { $0.within(\.address) },
        origin,
        progress
    )

    private static let origin: [Field<Self>] = [
        Field("id", \.id, .anyText, help: "The same for the same key and address."),
        Field("tenant", \.tenant, .anyText, help: "Whose it is."),
        Field("created", \.created, .instant, help: "When it was written.").alwaysWritten
            .then { message, _ in message.due = message.created },
        Field("source", \.source, .anyText, help: "What has written it."),
        Field("job", \.job, .anyText, help: "The job that it tells of."),
        Field("run", \.run, .anyText, help: "The run that it tells of."),
        Field("alert", \.alert, .document(defaults: .blank), help: "Its incident.").readingNull,
        Field("output", \.showsOutput, .flag, help: "Whether the end of a log is added."),
        Field("private", \.isPrivate, .flag, help: "Whether its document is forgotten."),
        Field("test", \.isTest, .flag, help: "Whether it is a test."),
    ]

    private static let progress: [Field<Self>] = [
        Field("state", \.state, .word, help: "How far it has come.").alwaysWritten,
        Field("due", \.due, .instant, help: "When it is tried.").written { $0.state == .waiting },
        Field("tries", \.tries, .anyInteger, help: "How often it was tried.").alwaysWritten,
        Field("possibly_sent_before", \.mayBeSent, .flag, help: "Whether a try may have arrived."),
        Field("refused", \.wasRefused, .flag, help: "Whether the last try was refused."),
        Field("answer", \.answer, .anyText, help: "The answer to the last try."),
        Field("receipt", \.receiptURL, .anyText, help: "Where its delivery can be told."),
    ]

    /// Reads what ``value`` and its document's wrote; what cannot be read has its default.
    package init(_ value: Value, document: Value) {
        self.init(lenient: value)
        self.document = MessageDocument(document)
    }

    /// All but its document.
    package var value: Value { written }
}

extension Message.Alert: Document {
    package static let blank = Self(incident: "", kind: .failed, subject: "", isRecovery: false)

    /// As the ledger keeps it, and as a webhook is told it.
    package static let table = FieldTable<Self>([
        Field("incident", \.incident, .anyText, help: "Its id.").alwaysWritten,
        Field("kind", \.kind, .word, help: "What is wrong.").alwaysWritten,
        Field("subject", \.subject, .anyText, help: "With which job or member.").alwaysWritten,
        Field("recovered", \.isRecovery, .flag, help: "Whether it is over.").alwaysWritten,
        Field("ending", \.ending, .word, help: "How it has come to be over."),
        Field("still", \.remaining, .word, help: "What else is still wrong with its job."),
        Field("unstable", \.isUnstable, .flag, help: "Whether it comes and goes."),
        Field("acknowledged", \.isAcknowledgement, .flag, help: "Whether it is taken on."),
        Field("warning", \.isWarning, .flag, help: "Whether no work is lost yet."),
        Field("since", \.since, .instant, help: "When it began."),
        Field("cluster", \.cluster, .anyText, help: "In which cluster."),
        Field("owner", \.owner, .anyText, help: "Whose job it is."),
        Field("labels", \.labels, .anyTexts, help: "Those of the job."),
        Field("overview", \.overview, .anyText, help: "The page with all troubles."),
    ])
}

/// What one request carries: a message, or the digest of several.
package struct Delivery: Equatable, Sendable {
    private enum Key: String { case channel, message, document, deadline }

    package var channel: Channel
    package var message: Message
    /// The values of the tenant's secrets that the channel names.
    package var secrets: OpenedSecrets
    /// On this host's clock: later it must not leave, since another may be the notifier by then.
    package var deadline: MonotonicInstant?

    package init(_ message: Message, by channel: Channel, secrets: OpenedSecrets = OpenedSecrets())
    {
        self.message = message
        self.channel = channel
        self.secrets = secrets
    }

    package init?(_ value: Value) {
        let parts = KeyedMapping<Key>(value)
        guard let channel = parts[.channel].flatMap({ Channel($0) }), let message = parts[.message]
        else { return nil }
        self.init(Message(message, document: parts[.document] ?? .null), by: channel)
        secrets = OpenedSecrets(in: value)
        deadline = parts[.deadline]?.integer.map { MonotonicInstant(sinceBoot: .milliseconds($0)) }
    }

    package var value: Value {
        var parts: KeyedMapping<Key> = [
            .channel: channel.spec.written, .message: message.value,
            .document: message.document.value,
        ]
        parts[.deadline] = deadline.map { .integer($0.sinceBoot.milliseconds) }
        return secrets.added(to: parts.value)
    }

    /// Reads what ``value(leavingAt:)`` wrote on another host; the time left counts from `now`.
    package init?(_ value: Value, arrivingAt now: MonotonicInstant) {
        self.init(value)
        deadline = deadline?.advanced(by: now.sinceBoot)
    }

    /// For another host, which has another clock: the deadline is what is left of it at `now`.
    package func value(leavingAt now: MonotonicInstant) -> Value {
        var delivery = self
        delivery.deadline = deadline.map { MonotonicInstant(sinceBoot: now.duration(to: $0)) }
        return delivery.value
    }

    /// How its try ends if no request may begin at `now`; `nil` while one may.
    package func lapse(at now: MonotonicInstant) -> Attempt? {
        guard let deadline, now >= deadline else { return nil }
        return Attempt(.later, "it was held up for so long that another node may be the courier")
            .heldUp
    }
}
