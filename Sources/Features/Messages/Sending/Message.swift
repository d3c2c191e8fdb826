// A message for one recipient, and its delivery state.

internal import Documents
package import Fields
internal import Sealing
package import Vocabulary

package struct MessageAddress: Hashable, Sendable {
    package private(set) var channel: String
    package private(set) var recipient: String

    package init(channel: String, recipient: String) {
        self.channel = channel
        self.recipient = Self.abridged(recipient)
    }

    private static func abridged(_ recipient: String) -> String { recipient.truncated(to: 300) }
}

extension MessageAddress: Document {
    package static let blank = Self(channel: "", recipient: "")

    /// The address's fields, which are stored inline in the enclosing document.
    package static let table = FieldTable<Self>([
        Field("channel", \.channel, .anyText, help: "The channel's name."),
        Field("to", \.recipient, .anyText.mapped(abridged, back: \.self), help: "The recipient."),
    ])
}

/// A message for a single recipient, so that retrying for one never duplicates it for others.
package struct Message: Equatable, Sendable {
    package enum State: String, CaseIterable, Sendable {
        case waiting, sending, sent, refused
        /// The message became stale before it could be sent.
        case expired
        /// The message may have been sent, and is too costly to send again.
        case unknown
        /// The run that requested the message was stopped before the message was sent.
        case withdrawn

        package var isFinal: Bool { self != .waiting && self != .sending }
    }

    /// The details of the incident that a message reports.
    package struct Alert: Equatable, Sendable {
        /// The incident's id, or empty for a finished run that opens no incident.
        package private(set) var incident: String
        package private(set) var kind: Incident.Kind
        package private(set) var subject: String
        /// Whether this is the incident's closing message, regardless of its ``ending``.
        package private(set) var isRecovery: Bool
        package internal(set) var ending: Incident.Ending?
        /// In a closing message, another problem that the job still has.
        package internal(set) var remaining: Incident.Kind?
        package internal(set) var isUnstable = false
        /// Whether the message only reports that the incident was acknowledged.
        package internal(set) var isAcknowledgement = false
        /// Whether the incident is only a warning, meaning that no work has been lost yet.
        package internal(set) var isWarning = false
        /// When the incident began.
        package internal(set) var since: Instant?
        /// The name of the cluster, and the owner and labels of the job.
        package internal(set) var cluster = ""
        package internal(set) var owner = ""
        package internal(set) var labels: [String] = []
        /// The URL of the console page with all of the tenant's problems; empty if unknown.
        package internal(set) var overview = ""
    }

    package private(set) var id: String
    package private(set) var tenant: String
    package private(set) var address: MessageAddress
    package private(set) var created: Instant
    package var document: MessageDocument
    /// The message's origin: `policy/NAME`, `job/NAME`, or a user's name.
    package var source = ""
    package var job = ""
    package var run = ""
    package var alert: Alert?
    /// Whether the tail of the run's log is appended at send time.
    package var showsOutput = false
    /// Whether the document is removed from the log once the message is sent or abandoned.
    package var isPrivate = false
    /// Whether this is a test message, which is attempted once and shows its request.
    package var isTest = false
    /// Whether it is given up after an attempt that may have delivered it.
    package var isSentOnce = false
    /// Whether it carries a run's output to a `mailto` recipient of its job.
    package var isRunOutput = false
    package var state = State.waiting
    package var due: Instant
    package var tries = 0
    /// Whether an earlier attempt may have been delivered.
    package var mayBeSent = false
    /// Whether the last attempt was rejected; alerts are retried regardless.
    package var wasRefused = false
    /// Whether this only keeps an alert from expiring; if so, it is tried once and never stored.
    package var isRefresh = false
    /// The response to the last attempt.
    package var response = ""
    /// The callback URL for the provider's delivery receipt; never stored.
    package var receiptURL = ""

    /// Creates a message; the same `key` and address always yield the same id.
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

    package static func id(of components: [String]) -> String {
        String(Hashing.digest(JSON.bytes(.of(components))).description.prefix(20))
    }

    package var channelKey: ObjectKey {
        ObjectKey(tenant: tenant, kind: .channel, name: address.channel)
    }

    /// The approximate size in bytes, in a commit or in the queue.
    package var size: Int { 1_000 + JSON.bytes(document.value).count }

    /// A copy whose document is reduced to the headline.
    package var abridged: Self {
        modified(self) { $0.document = MessageDocument(title: document.headline) }
    }

    /// Returns a new message with the same text and recipient, deduplicated by `key`.
    ///
    /// The copy is not an alert, because the incident proceeds independently and may be closed.
    package func repeated(by author: String, key: String, at now: Instant) -> Self {
        var copy = Self(key: [id, author, key], tenant: tenant, to: address, document, at: now)
        copy.source = author
        copy.job = job
        copy.run = run
        copy.showsOutput = showsOutput
        copy.isTest = isTest
        return copy
    }

    /// Whether `run` should send this message again, as another run certainly failed to deliver it.
    package func needsResend(in run: String) -> Bool {
        self.run != run && !mayBeSent && [.refused, .expired, .withdrawn].contains(state)
    }

    /// An id shared by all messages about one incident.
    package var thread: String { isOfIncident ? alert?.incident ?? id : id }

    /// Whether the message is about an incident, which gives it priority and the longest retries.
    package var isOfIncident: Bool { alert?.isOfRun == false }

    /// Whether the message reports a problem, rather than a closing, acknowledgement or refresh.
    package var isFiringAlert: Bool {
        guard isOfIncident, let alert else { return false }
        return !alert.isRecovery && !alert.isAcknowledgement && !isRefresh
    }
}

extension Message: Document {
    /// The defaults for decoding; a message with an unreadable state counts as possibly sent.
    package static let blank = modified(Self(key: [], tenant: "", to: .blank, .blank, at: .epoch)) {
        $0.id = ""
        $0.state = .unknown
    }

    /// The stored fields; the document is stored separately, as attempts do not change it.
    package static let table = FieldTable<Self>(
        MessageAddress.table.fields.map { $0.within(\.address) },
        origin,
        progress
    )

    private static let origin: [Field<Self>] = [
        Field("id", \.id, .anyText, help: "The id, derived from the key and address."),
        Field("tenant", \.tenant, .anyText, help: "The message's tenant."),
        Field("created", \.created, .instant, help: "When the message was created.").alwaysEncoded
            .then { message, _ in message.due = message.created },
        Field("source", \.source, .anyText, help: "The policy, job or user that created it."),
        Field("job", \.job, .anyText, help: "The job that the message is about."),
        Field("run", \.run, .anyText, help: "The run that the message is about."),
        Field(
            "alert",
            \.alert,
            .document(defaults: .blank),
            help: "The incident that the message reports."
        ).readingNull,
        Field(
            "output",
            \.showsOutput,
            .flag,
            help: "Whether the end of the run's log is appended."
        ),
        Field("private", \.isPrivate, .flag, help: "Whether the text is deleted after sending."),
        Field("test", \.isTest, .flag, help: "Whether this is a test message."),
        Field("once", \.isSentOnce, .flag, help: "Whether its job has `node_loss: never`."),
        Field("mailto", \.isRunOutput, .flag, help: "Whether it is sent because of `mailto`."),
    ]

    private static let progress: [Field<Self>] = [
        Field("state", \.state, .enumeration, help: "The delivery state.").alwaysEncoded,
        Field("due", \.due, .instant, help: "When the next attempt is due.").encoded {
            $0.state == .waiting
        },
        Field("tries", \.tries, .anyInteger, help: "The number of attempts.").alwaysEncoded,
        Field(
            "possibly_sent_before",
            \.mayBeSent,
            .flag,
            help: "Whether an earlier attempt may have arrived."
        ),
        Field("refused", \.wasRefused, .flag, help: "Whether the last attempt was refused."),
        Field("answer", \.response, .anyText, help: "The response to the last attempt."),
        Field("receipt", \.receiptURL, .anyText, help: "The URL for its delivery receipt."),
    ]

    /// Decodes ``value`` and the encoded document, using defaults for unreadable fields.
    package init(_ value: Value, document: Value) {
        self.init(lenient: value)
        self.document = MessageDocument(document)
    }

    /// The encoded message, without its document.
    package var value: Value { encoded }
}

extension Message.Alert: Document {
    package static let blank = Self(incident: "", kind: .failed, subject: "", isRecovery: false)

    /// The fields of an alert as kept in the store and sent to webhooks.
    package static let table = FieldTable<Self>([
        Field("incident", \.incident, .anyText, help: "The incident's id.").alwaysEncoded,
        Field("kind", \.kind, .enumeration, help: "The kind of incident.").alwaysEncoded,
        Field("subject", \.subject, .anyText, help: "The affected job or member.").alwaysEncoded,
        Field("recovered", \.isRecovery, .flag, help: "Whether the incident is closed.")
            .alwaysEncoded,
        Field("ending", \.ending, .enumeration, help: "The reason the incident was closed."),
        Field(
            "still",
            \.remaining,
            .enumeration,
            help: "The kind of another open incident of the job."
        ),
        Field("unstable", \.isUnstable, .flag, help: "Whether the incident is flapping."),
        Field(
            "acknowledged",
            \.isAcknowledgement,
            .flag,
            help: "Whether this message reports that the incident was acknowledged."
        ),
        Field("warning", \.isWarning, .flag, help: "Whether the incident is only a warning."),
        Field("since", \.since, .instant, help: "When the incident began."),
        Field("cluster", \.cluster, .anyText, help: "The cluster's name."),
        Field("owner", \.owner, .anyText, help: "The job's owner."),
        Field("labels", \.labels, .anyStrings, help: "The job's labels."),
        Field(
            "overview",
            \.overview,
            .anyText,
            help: "The URL of the page that lists all incidents."
        ),
    ])
}

/// The payload of one request: a message, or a digest of several.
package struct MessageDelivery: Equatable, Sendable {
    private enum Key: String { case channel, message, document, deadline }

    package var channel: Channel
    package var message: Message
    /// The values of the tenant's secrets that the channel names.
    package var secrets: DecryptedSecrets
    /// The latest send time on this host's clock, after which another node may be the notifier.
    package var deadline: MonotonicInstant?

    package init(
        _ message: Message,
        by channel: Channel,
        secrets: DecryptedSecrets = DecryptedSecrets()
    ) {
        self.message = message
        self.channel = channel
        self.secrets = secrets
    }

    package init?(_ value: Value) {
        let parts = KeyedMapping<Key>(value)
        guard let channel = parts[.channel].flatMap({ Channel($0) }), let message = parts[.message]
        else { return nil }
        self.init(Message(message, document: parts[.document] ?? .null), by: channel)
        secrets = DecryptedSecrets(in: value)
        deadline = parts[.deadline]?.integer.map { MonotonicInstant(sinceBoot: .milliseconds($0)) }
    }

    package var value: Value {
        var parts: KeyedMapping<Key> = [
            .channel: channel.spec.encoded, .message: message.value,
            .document: message.document.value,
        ]
        parts[.deadline] = deadline.map { .integer($0.sinceBoot.milliseconds) }
        return secrets.added(to: parts.value)
    }

    /// Decodes ``value(leavingAt:)`` from another host, counting the remaining time from `now`.
    package init?(_ value: Value, arrivingAt now: MonotonicInstant) {
        self.init(value)
        deadline = deadline?.advanced(by: now.sinceBoot)
    }

    /// Encodes for a host with another clock, giving the deadline as the time remaining at `now`.
    package func value(leavingAt now: MonotonicInstant) -> Value {
        var delivery = self
        delivery.deadline = deadline.map { MonotonicInstant(sinceBoot: now.duration(to: $0)) }
        return delivery.value
    }

    /// The attempt to report if the deadline has passed at `now`; otherwise `nil`.
    package func expiredAttempt(at now: MonotonicInstant) -> Attempt? {
        guard let deadline, now >= deadline else { return nil }
        return Attempt(
            .later,
            """
            this node did not send the message: it was delayed so long that another node may have \
            taken over sending
            """
        )
        .heldUp
    }
}
