// The queues of all channels, and the requests that are under way.

internal import LockLease
internal import Messages
internal import Operations
internal import Vocabulary

/// Collects what has to be committed before anything is sent; pure.
struct Outbox {
    /// What incidents have to know of sending.
    enum Report {
        /// An alert was refused for the first time, and is tried again.
        case refused(Message)
        /// An alert was given up.
        case unheard(Message)
        /// A channel does not take what matters; with its last answer.
        case failing(ObjectKey, String)
        /// A channel has taken a message, and none waits there that has failed.
        case well(ObjectKey)
    }

    /// For so long after its commit was sent, a request may begin; a successor waits as long.
    static let deliveryTerm = Duration.seconds(10)
    /// After so many changes a tenant's other channels wait for the next step.
    private static let changeShare = 250
    /// So many requests of one tenant are under way at most.
    private static let requestShare = 50

    /// What has to be committed, a change for each message.
    var changes: [LedgerChange] = []
    var reports: [Report] = []
    var notes: [NotifierLogEvent] = []
    /// How fast each channel was written to.
    private(set) var paces: [String: Value]
    private let node: NodeName
    private var queues: [ObjectKey: ChannelQueue] = [:]
    private var busy: Set<ObjectKey> = []
    private var answers: [ObjectKey: Attempt] = [:]
    private var backlog = Backlog()
    /// The channel that went first in the last step; each has its turn.
    private var turn = 0

    init(on node: NodeName, paces: [String: Value] = [:]) {
        self.node = node
        self.paces = paces
    }

    var isSending: Bool { !busy.isEmpty }
    var isEmpty: Bool { queues.isEmpty }

    func hasMessages(for channel: ObjectKey) -> Bool { queues[channel] != nil }

    /// Takes over what the former notifier has left; what it was sending may have arrived.
    mutating func load(_ recoveredState: RecoveredState) {
        // What the log no longer keeps would count as waiting for ever.
        changes += recoveredState.forgotten.map {
            LedgerChange(tenant: "", writes: [.remove(MessageKeys.outbox + $0)])
        }
        for message in Self.ordered(recoveredState.messages) {
            self[message.channelKey].messages.append(message)
            backlog.add(message)
            guard message.state == .sending else { continue }
            var attempt = Attempt(.unknown, "its node was lost while it was being sent")
            attempt.pause = Self.deliveryTerm
            answers[message.channelKey] = attempt
        }
    }

    /// Makes due what has failed at the channels that `isMeant` chooses.
    mutating func hurry(at now: Instant, where isMeant: (ObjectKey) -> Bool) {
        for key in queues.keys where isMeant(key) { self[key].hurry(at: now) }
    }

    /// By the first message of each incident; its end comes behind its alerts.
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
        get { queues[channel] ?? ChannelQueue(pace: paces[channel.description] ?? .null) }
        _modify {
            let pace = paces[channel.description] ?? .null
            yield &queues[channel, default: ChannelQueue(pace: pace)]
        }
    }

    /// Takes what others have posted or withdrawn.
    mutating func take(_ post: InboxContents) {
        for message in Self.ordered(post.messages) {
            let writes = admit(message) + [.remove(Inbox.key(posting: message.id))]
            changes.append(LedgerChange(tenant: message.tenant, writes: writes))
        }
        for key in queues.keys.sorted() where !post.withdrawn.isEmpty {
            note(self[key].withdraw(post.withdrawn))
        }
        let keys =
            post.forgotten.map(Inbox.key(posting:)) + post.withdrawn.map(Inbox.key(withdrawing:))
        changes += keys.sorted().map { LedgerChange(tenant: "", writes: [.remove($0)]) }
    }

    /// Takes in alerts; one that the store will not hold is sent all the same.
    mutating func add(_ messages: [Message], _ rules: MessageRules) {
        // A former notifier may have stored the first alerts of an incident, and not the incident.
        for message in messages where !backlog.contains(message) {
            let admission = admit(message)
            guard !message.isRefresh else { continue }
            let keep = rules.channels[message.channelKey]?.keep
            let abridged = MessageKeys.writes(adding: message.abridged, keep: keep) + admission
            let isQueued = backlog.contains(message)
            let whole = MessageKeys.writes(adding: message, keep: keep) + admission
            changes.append(
                LedgerChange(
                    tenant: message.tenant,
                    writes: isQueued ? whole : abridged,
                    substitute: abridged
                )
            )
        }
    }

    /// Gives up the alerts that need not arrive any more.
    ///
    /// - SeeAlso: ``ChannelQueue/drop(closed:settled:of:)``.
    mutating func drop(closed: Set<String>, settled: Set<String>, _ rules: MessageRules) {
        for key in queues.keys.sorted() where !settled.isEmpty {
            giveUp(self[key].drop(closed: closed, settled: settled, of: rules.channels[key]?.type))
        }
    }

    /// Queues `message` or refuses it; answers the writes that say which.
    private mutating func admit(_ message: Message) -> [LedgerWrite] {
        guard let obstacle = obstacle(to: message) else {
            note(self[message.channelKey].add(message))
            backlog.add(message)
            return [.put(MessageKeys.outbox + message.id, [1])]
        }
        var refused = message
        refused.state = .refused
        refused.answer = obstacle
        notes.append(.notSent(refused))
        if refused.isOfIncident { reports.append(.failing(message.channelKey, obstacle)) }
        if refused.isBadNews { reports.append(.unheard(refused)) }
        return MessageKeys.writes(changing: refused)
    }

    private func obstacle(to message: Message) -> String? {
        let waiting = queues[message.channelKey]?.messages.count ?? 0
        if !message.isOfIncident, waiting >= ChannelQueue.limit {
            return "\(ChannelQueue.limit) others wait for this channel"
        }
        guard !backlog.hasRoom(for: message) else { return nil }
        return "\(SizeText.format(Backlog.tenantBytes)) of this tenant's wait to be sent"
    }

    /// Has `messages` stored as they stand now, with the try that has just ended.
    private mutating func note(
        _ messages: [Message],
        with writeTry: ((Message) -> LedgerWrite)? = nil
    ) {
        for message in messages where message.state.isFinal { backlog.remove(message) }
        let kept = messages.filter { !$0.isRefresh }
        changes += kept.map { message in
            let state = MessageKeys.writes(changing: message)
            let tries = writeTry.map { [$0(message)] } ?? []
            return LedgerChange(tenant: message.tenant, writes: tries + state, substitute: state)
        }
        if let lost = kept.first(where: { [.refused, .expired, .unknown].contains($0.state) }) {
            notes.append(.notSent(lost))
        }
    }

    /// The same for messages that have not arrived, and in whose place no other goes.
    private mutating func giveUp(_ messages: [Message]) {
        note(messages)
        reports += messages.filter(\.isBadNews).map(Report.unheard)
    }

    /// Keeps the answer to the request of `channel` for the next step.
    mutating func hear(_ attempt: Attempt, from channel: ObjectKey) { answers[channel] = attempt }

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
        note(changed.filter { !tried.contains($0.id) })
        note(ended) { [node] in MessageKeys.write(attempt, of: $0, by: node, at: now) }
        for alert in ended where alert.isBadNews && alert.wasRefused {
            if !wereRefused.contains(alert.id) { reports.append(.refused(alert)) }
            if alert.state.isFinal { reports.append(.unheard(alert)) }
        }
        if attempt.outcome == .sent {
            if !self[key].hasFailures { reports.append(.well(key)) }
        } else if ended.contains(where: { $0.showsChannelTrouble(after: attempt) }) {
            reports.append(.failing(key, attempt.answer))
        }
    }

    /// Takes in the answers that have come; what it returns is to be sent once ``changes`` are
    /// committed.
    mutating func step(_ rules: MessageRules, mayStart: Bool = true, at now: Instant) -> [Delivery]
    {
        var deliveries: [Delivery] = []
        var changed: [String: Int] = [:]
        var requests = Dictionary(busy.map { ($0.tenant, 1) }, uniquingKeysWith: +)
        let keys = queues.keys.sorted()
        turn = keys.isEmpty ? 0 : (turn + 1) % keys.count
        for key in keys[turn...] + keys[..<turn]
        where changed[key.tenant, default: 0] < Self.changeShare {
            let channel = rules.channels[key]
            let former = changes.count
            if let attempt = answers.removeValue(forKey: key) {
                if busy.remove(key) != nil { requests[key.tenant, default: 0] -= 1 }
                finish(attempt, at: key, of: channel?.type, at: now)
            }
            guard !busy.contains(key) else { continue }
            giveUp(self[key].expire(channel?.type, at: now))
            if mayStart, let channel, requests[key.tenant, default: 0] < Self.requestShare,
                let delivery = self[key].start(channel, at: now)
            {
                busy.insert(key)
                requests[key.tenant, default: 0] += 1
                note(self[key].sending)
                deliveries.append(delivery)
            }
            changed[key.tenant, default: 0] += changes.count - former
            paces[key.description] = self[key].pace
            if self[key].messages.isEmpty { queues[key] = nil }
        }
        paces = paces.filter { !ChannelQueue(pace: $1).isRested(at: now) }
        return deliveries
    }

    /// When a step may next find something to do, if no answer comes before.
    func nextStep(_ rules: MessageRules, after now: Instant) -> Instant? {
        guard answers.isEmpty else { return now }
        return queues.compactMap { key, queue in
            rules.channels[key].flatMap { queue.nextStart($0, after: now) }
        }.min()
    }
}

extension Message {
    /// Whether its failed try is more than a hiccup, one host's fault, or a mailing's wrong
    /// address.
    fileprivate func showsChannelTrouble(after attempt: Attempt) -> Bool {
        guard !attempt.isHeldUp else { return tries >= 10 }
        guard alert != nil else { return !wasRefused && tries >= 5 }
        return wasRefused && !attempt.isHostFault || tries >= 3
    }
}

extension AlertMachine {
    /// Takes in what has come of sending.
    mutating func take(_ report: Outbox.Report, at now: Instant) {
        func topic(_ channel: ObjectKey) -> Incident.Topic {
            Incident.Topic(.channelTrouble, channel.name, in: channel.tenant)
        }
        switch report {
        case .refused(let alert): refused(alert)
        case .unheard(let alert): unheard(alert, at: now)
        case .well(let channel): recover(topic(channel), at: now)
        case .failing(let channel, let answer):
            let reason = Reasons.incidents.channelFails(channel.name, answer.cut(to: 120))
            raise(Incident(topic(channel), since: now, reason: reason.text), at: now)
        }
    }

    /// Hands `outbox` all that is due, and takes from it what need not arrive any more.
    mutating func tell(
        by outbox: inout Outbox,
        silences: [Silence],
        at now: Instant,
        offset: Policy.ZoneOffset
    ) {
        let closed = Set(incidents.values.filter { $0.closed != nil }.map(\.id))
        let taken = silences.filter { now < $0.until }.compactMap(\.incident)
        outbox.drop(closed: closed, settled: closed.union(taken), rules)
        for report in exchange(&outbox.reports, with: []) { take(report, at: now) }
        outbox.add(tell(at: now, silences: silences, offset: offset), rules)
        outbox.add(tellAcknowledgements(silences, at: now) + refreshes(at: now), rules)
    }
}
