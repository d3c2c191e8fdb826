// The outgoing messages of the notifier, queued by channel.

internal import LockLease
internal import Messages
internal import Operations
internal import Vocabulary

/// Queues messages and collects the changes to commit before any is sent; performs no I/O.
struct Outbox {
    /// A delivery result that affects incidents.
    enum Report {
        /// An alert was refused for the first time, and is tried again.
        case refused(Message)
        /// An alert was given up.
        case undelivered(Message)
        /// A channel is failing to deliver important messages; carries its last response.
        case failing(ObjectKey, String)
        /// A channel accepted a message, and has no failed messages waiting.
        case healthy(ObjectKey)
        /// A mail with a run's output was sent or given up.
        case mailEnded(Message)
    }

    /// How soon a request must start after its message is marked as sending.
    ///
    /// A new notifier waits this long before it sends such a message again.
    static let deliveryTimeout = Duration.seconds(10)
    /// The number of changes after which a tenant's other channels wait for the next step.
    private static let changeShare = 250
    /// The maximum number of in-flight requests per tenant.
    private static let requestShare = 50

    /// The changes to commit, one per message.
    var changes: [LedgerChange] = []
    var reports: [Report] = []
    var logEvents: [NotifierLogEvent] = []
    /// The rate limiter state of each channel.
    private(set) var sendRates: [String: Value]
    private let node: NodeName
    private var queues: [ObjectKey: ChannelQueue] = [:]
    /// The channels that have a request in flight.
    private var busy: Set<ObjectKey> = []
    private var responses: [ObjectKey: Attempt] = [:]
    private var backlog = Backlog()
    /// The index of the channel that was served first in the last step.
    private var firstChannel = 0

    init(on node: NodeName, sendRates: [String: Value] = [:]) {
        self.node = node
        self.sendRates = sendRates
    }

    var isSending: Bool { !busy.isEmpty }
    var isEmpty: Bool { queues.isEmpty }

    func hasMessages(for channel: ObjectKey) -> Bool { queues[channel] != nil }

    /// Loads the previous notifier's messages; those it was sending may have been delivered.
    mutating func load(_ recoveredState: RecoveredState) {
        // Messages that the log no longer retains would otherwise count as waiting forever.
        changes += recoveredState.prunedIDs.map {
            LedgerChange(writes: [.remove(MessageKeys.outbox + $0)])
        }
        for message in Self.ordered(recoveredState.messages) {
            self[message.channelKey].messages.append(message)
            backlog.add(message)
            guard message.state == .sending else { continue }
            var attempt = Attempt(.unknown, "the node sending this message was lost")
            attempt.pause = Self.deliveryTimeout
            responses[message.channelKey] = attempt
        }
    }

    /// Makes failed messages due immediately on the channels selected by `matches`.
    mutating func retryNow(at now: Instant, where matches: (ObjectKey) -> Bool) {
        for key in queues.keys where matches(key) { self[key].retryNow(at: now) }
    }

    /// Sorts by each incident's first message, with its closing message after its alerts.
    private static func ordered(_ messages: [Message]) -> [Message] {
        let beginnings = Dictionary(messages.map { ($0.thread, $0.created) }, uniquingKeysWith: min)
        func order(_ message: Message) -> (Instant, Instant, Int, Instant, String) {
            let end = message.alert?.isRecovery == true ? 1 : 0
            let began = beginnings[message.thread] ?? message.created
            return (began, message.alert?.since ?? .epoch, end, message.created, message.id)
        }
        return messages.sorted { order($0) < order($1) }
    }

    private subscript(channel: ObjectKey) -> ChannelQueue {
        get { queues[channel] ?? ChannelQueue(sendRate: sendRates[channel.description] ?? .null) }
        _modify {
            let pace = sendRates[channel.description] ?? .null
            yield &queues[channel, default: ChannelQueue(sendRate: pace)]
        }
    }

    /// Applies other members' requests to send or cancel messages, and queues their removal.
    mutating func apply(_ post: InboxContents) {
        for message in Self.ordered(post.messages) {
            // A node has sent this one by itself, or could not queue it.
            let isOver = message.isRunOutput && message.state.isFinal
            if isOver { reports.append(.mailEnded(message)) }
            let writes = (isOver ? [] : admit(message)) + [.remove(Inbox.key(posting: message.id))]
            changes.append(LedgerChange(tenant: message.tenant, writes: writes))
        }
        for key in queues.keys.sorted() where !post.withdrawn.isEmpty {
            recordState(self[key].withdraw(post.withdrawn))
        }
        let keys =
            post.prunedIDs.map(Inbox.key(posting:)) + post.withdrawn.map(Inbox.key(withdrawing:))
        changes += keys.sorted().map { LedgerChange(writes: [.remove($0)]) }
    }

    /// Queues alerts; one that is too large for the store is still sent.
    mutating func add(_ messages: [Message], _ rules: MessageRules) {
        // A previous notifier may have stored an incident's first alerts but not the incident.
        for message in messages where !backlog.contains(message) {
            let admission = admit(message)
            guard !message.isRefresh else { continue }  // A refresh is never stored.
            let keep = rules.channels[message.channelKey]?.keep
            let abridged = MessageKeys.writes(adding: message.abridged, keep: keep) + admission
            // Only an admitted message is in the backlog; a rejected one is stored abridged.
            let stored = backlog.contains(message) ? message : message.abridged
            let writes = MessageKeys.writes(adding: stored, keep: keep) + admission
            changes.append(
                LedgerChange(tenant: message.tenant, writes: writes, substitute: abridged)
            )
        }
    }

    /// Drops the alerts that no longer need to be delivered.
    ///
    /// - SeeAlso: ``ChannelQueue/drop(closed:settled:of:)``.
    mutating func drop(closed: Set<String>, settled: Set<String>, _ rules: MessageRules) {
        for key in queues.keys.sorted() where !settled.isEmpty {
            giveUp(self[key].drop(closed: closed, settled: settled, of: rules.channels[key]?.type))
        }
    }

    /// Queues `message` unless there is a `rejection`, and returns the writes that record this.
    private mutating func admit(_ message: Message) -> [LedgerWrite] {
        guard let rejection = rejection(to: message) else {
            recordState(self[message.channelKey].add(message))
            backlog.add(message)
            return [.put(MessageKeys.outbox + message.id, [1])]  // Only the key is ever read.
        }
        var refused = message
        refused.state = .refused
        refused.response = rejection
        logEvents.append(.notSent(refused))
        if refused.isOfIncident { reports.append(.failing(message.channelKey, rejection)) }
        if refused.isRunOutput { reports.append(.mailEnded(refused)) }
        if refused.isFiringAlert { reports.append(.undelivered(refused)) }
        return MessageKeys.writes(changing: refused)
    }

    private func rejection(to message: Message) -> String? {
        let waiting = queues[message.channelKey]?.messages.count ?? 0
        if !message.isOfIncident, waiting >= ChannelQueue.limit {
            return "the channel's queue is full (\(ChannelQueue.limit) messages)"
        }
        guard !backlog.hasCapacity(for: message) else { return nil }
        return """
            the tenant already has \(SizeText.format(Backlog.tenantBytes)) of messages waiting to \
            be sent
            """
    }

    /// Queues writes for the state of `messages`, and takes finished ones off the backlog.
    ///
    /// `writeTry` builds the log entry for an attempt that has just ended.
    private mutating func recordState(
        _ messages: [Message],
        with writeTry: ((Message) -> LedgerWrite)? = nil
    ) {
        for message in messages where message.state.isFinal {
            backlog.remove(message)
            if message.isRunOutput { reports.append(.mailEnded(message)) }
        }
        let kept = messages.filter { !$0.isRefresh }
        changes += kept.map { message in
            let state = MessageKeys.writes(changing: message)
            let tries = writeTry.map { [$0(message)] } ?? []
            return LedgerChange(tenant: message.tenant, writes: tries + state, substitute: state)
        }
        if let lost = kept.first(where: { [.refused, .expired, .unknown].contains($0.state) }) {
            logEvents.append(.notSent(lost))
        }
    }

    /// Records and reports messages that were not delivered and have no replacement.
    private mutating func giveUp(_ messages: [Message]) {
        recordState(messages)
        reports += messages.filter(\.isFiringAlert).map(Report.undelivered)
    }

    /// Saves the result of the request on `channel` for the next step.
    mutating func record(_ attempt: Attempt, from channel: ObjectKey) {
        responses[channel] = attempt
    }

    /// Records the response to a channel's request, and reports its effect on incidents.
    private mutating func finish(
        _ attempt: Attempt,
        at key: ObjectKey,
        of type: ChannelType?,
        at now: Instant
    ) {
        let wereRefused = Set(self[key].sending.filter(\.wasRefused).map(\.id))
        let tried = Set(self[key].sending.map(\.id))
        let changed = self[key].finish(attempt, of: type, at: now)
        let ended = changed.filter { tried.contains($0.id) }
        recordState(changed.filter { !tried.contains($0.id) })
        recordState(ended) { [node] in MessageKeys.write(attempt, of: $0, by: node, at: now) }
        for alert in ended where alert.isFiringAlert && alert.wasRefused {
            if !wereRefused.contains(alert.id) { reports.append(.refused(alert)) }
            if alert.state.isFinal { reports.append(.undelivered(alert)) }
        }
        if attempt.outcome == .sent {
            if !self[key].hasFailures { reports.append(.healthy(key)) }
        } else if ended.contains(where: { $0.indicatesChannelFailure(after: attempt) }) {
            reports.append(.failing(key, attempt.response))
        }
    }

    /// Processes responses, and returns the deliveries to send once ``changes`` are committed.
    mutating func step(
        _ rules: MessageRules,
        mayStart: Bool = true,
        at now: Instant
    ) -> [MessageDelivery] {
        var deliveries: [MessageDelivery] = []
        var changeCounts = RoundShare(limit: Self.changeShare)
        var requests = RoundShare(limit: Self.requestShare)
        for key in busy { requests.add(1, for: key.tenant) }
        let keys = RoundShare.rotated(queues.keys.sorted(), first: &firstChannel)
        for key in keys where changeCounts.hasRoom(for: key.tenant) {
            let channel = rules.channels[key]
            let countBefore = changes.count
            if let attempt = responses.removeValue(forKey: key) {
                if busy.remove(key) != nil { requests.add(-1, for: key.tenant) }
                finish(attempt, at: key, of: channel?.type, at: now)
            }
            guard !busy.contains(key) else { continue }
            giveUp(self[key].expire(channel?.type, at: now))
            if mayStart, let channel, requests.hasRoom(for: key.tenant),
                let delivery = self[key].start(channel, at: now)
            {
                busy.insert(key)
                requests.add(1, for: key.tenant)
                recordState(self[key].sending)
                deliveries.append(delivery)
            }
            changeCounts.add(changes.count - countBefore, for: key.tenant)
            sendRates[key.description] = self[key].sendRate
            if self[key].messages.isEmpty { queues[key] = nil }
        }
        sendRates = sendRates.filter { !ChannelQueue(sendRate: $1).isLimiterIdle(at: now) }
        return deliveries
    }

    /// When the next step may have work, unless a response arrives first.
    func nextStep(_ rules: MessageRules, after now: Instant) -> Instant? {
        guard responses.isEmpty else { return now }
        return queues.compactMap { key, queue in
            rules.channels[key].flatMap { queue.nextStart($0, after: now) }
        }.min()
    }
}

extension Message {
    /// The attempts until a channel counts as failing; `heldUp` applies if a node was too slow.
    private static let toleratedTries = (alert: 3, other: 5, heldUp: 10)

    /// Whether the failure is more than a transient error, a host fault or a mailing's bad address.
    fileprivate func indicatesChannelFailure(after attempt: Attempt) -> Bool {
        guard !attempt.isHeldUp else { return tries >= Self.toleratedTries.heldUp }
        guard alert != nil else { return !wasRefused && tries >= Self.toleratedTries.other }
        let isRefusedByProvider = wasRefused && !attempt.isHostFailure
        return isRefusedByProvider || tries >= Self.toleratedTries.alert
    }
}

extension AlertMachine {
    mutating func apply(_ report: Outbox.Report, at now: Instant) {
        func topic(_ channel: ObjectKey) -> Incident.Topic {
            Incident.Topic(.channelTrouble, channel.name, in: channel.tenant)
        }
        switch report {
        case .refused(let alert): handleRejected(alert)
        case .undelivered(let alert): handleUndelivered(alert, at: now)
        case .mailEnded(let mail): handleEnd(ofMail: mail, at: now)
        case .healthy(let channel): recover(topic(channel), at: now)
        case .failing(let channel, let response):
            let reason = Reasons.incidents.channelFails(channel.name, response.truncated(to: 120))
            raise(Incident(topic(channel), since: now, reason: reason.text), at: now)
        }
    }

    /// Adds all due messages to `outbox`, and drops those that no longer need to be delivered.
    mutating func queueMessages(
        by outbox: inout Outbox,
        silences: [Silence],
        at now: Instant,
        offset: Policy.ZoneOffset
    ) {
        let closed = Set(incidents.values.filter { $0.closed != nil }.map(\.id))
        let acknowledged = silences.filter { now < $0.until }.compactMap(\.incident)
        outbox.drop(closed: closed, settled: closed.union(acknowledged), rules)
        for report in exchange(&outbox.reports, with: []) { apply(report, at: now) }
        outbox.add(takeMessages(at: now, silences: silences, offset: offset), rules)
        outbox.add(takeAcknowledgements(silences, at: now) + refreshes(at: now), rules)
    }
}
