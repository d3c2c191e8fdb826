// A channel's outgoing queue: ordering, grouping and retries.

package import Vocabulary

/// The unsent messages of one channel, oldest first.
///
/// At most one request is in flight at a time.
package struct ChannelQueue: Sendable {
    /// The maximum number of queued messages.
    package static let limit = 10_000
    /// The longest back-off, pause or policy `group`; a later due time implies a wrong clock.
    static let longestWait = Duration.seconds(3_600)
    private static let digestLimit = 250
    /// The bytes that a digest needs for its title, its fields and its link.
    private static let digestFrame = 600
    private static let backoff = [5, 30, 120, 600, 1_800, 3_600]
    /// The longest retry delay for an alert, unless the provider requests a longer one.
    private static let alertBackoff = Duration.seconds(300)
    /// The time after a call or SMS during which further alerts for that phone are batched.
    private static let ringPause = Duration.seconds(180)
    /// The rate limit window, padded because the provider's starts only when the request arrives.
    private static let minute = Duration.seconds(62)

    package var messages: [Message] = []
    private var starts: [Instant]
    private var restsUntil: Instant
    /// When each phone number last received an alert.
    private var rung: [String: Instant]
    /// When a successful delivery last made the failed messages due again.
    private var revived = Instant.epoch
    /// The ids of messages withdrawn while their request was in flight.
    private var unwanted: Set<String> = []
    /// Rejected closing messages requeued behind newer ones, and dropped if those are sent.
    private var overtaken: Set<String> = []

    /// Creates a queue that resumes from the ``pace`` of an earlier one.
    package init(pace: Value = .null) {
        starts = pace.items("starts").compactMap(\.integer).map(Instant.init(unixMilliseconds:))
        restsUntil = pace["rests_until"]?.instant ?? .epoch
        rung = pace["rung"]?.object?.compactMapValues(\.instant) ?? [:]
    }

    /// The serialized state of the channel's rate limiter.
    package var pace: Value {
        let pace: Value = [
            "starts": .array(starts.map { .integer($0.unixMilliseconds) }),
            "rests_until": .of(restsUntil),
        ]
        return rung.isEmpty ? pace : pace.with(["rung": .object(rung.mapValues { .of($0) })])
    }

    /// Whether the rate limiter's state has expired, so that it delays no message.
    package func isRested(at now: Instant) -> Bool {
        !Self.holds(until: restsUntil, at: now) && !starts.contains { Self.counts($0, at: now) }
            && !rung.values.contains { Self.holds(until: $0.advanced(by: Self.ringPause), at: now) }
    }

    private static func holds(until end: Instant, at now: Instant) -> Bool {
        now < end && end <= now.advanced(by: longestWait)
    }

    /// Whether a request that began at `start` counts towards the rate.
    private static func counts(_ start: Instant, at now: Instant) -> Bool {
        now < start.advanced(by: minute) && start <= now.advanced(by: minute)
    }

    /// The messages in the request that is in flight.
    package var sending: [Message] { messages.filter { $0.state == .sending } }

    /// Whether any message has failed and is waiting for a retry.
    package var hasFailures: Bool { messages.contains { $0.tries > 0 } }

    /// Queues `message`, and returns the earlier messages that it replaced or made due.
    ///
    /// Messages about one subject stay in order, so an earlier one must not delay a new one long.
    package mutating func add(_ message: Message) -> [Message] {
        defer { messages.append(message) }
        guard message.isOfIncident, !message.isRefresh, hasFailures else { return [] }
        let line = message.line
        return change(where: { $0.tries > 0 && $0.state == .waiting && $0.line == line }) {
            if $0.wasRefused, $0.alert?.isRecovery != true {
                $0.state = .refused
            } else {
                $0.due = min($0.due, message.due)
            }
        }
    }

    /// When ``start(_:at:)`` may next have work; `nil` if empty or waiting for a response.
    package func nextStart(_ channel: Channel, after now: Instant) -> Instant? {
        guard !messages.contains(where: { $0.state == .sending }),
            let due = heads.map({ dueTime(of: messages[$0], at: now) }).min()
        else { return nil }
        let turn = starts.count >= channel.rate ? starts.first?.advanced(by: Self.minute) : nil
        let gap = Self.countsSeconds(channel) ? starts.last?.advanced(by: .seconds(1)) : nil
        return [due, restsUntil, turn, gap].compactMap(\.self).max()
    }

    private static func countsSeconds(_ channel: Channel) -> Bool {
        channel.type.medium == .chat && channel.rate <= 60
    }

    /// Starts the next request, if one is due and the channel's rate limit allows it.
    ///
    /// An alert is merged with the other alerts for its recipient, even those not yet due.
    package mutating func start(_ channel: Channel, at now: Instant) -> Delivery? {
        starts.removeAll { !Self.counts($0, at: now) }
        if !Self.holds(until: restsUntil, at: now) { restsUntil = .epoch }
        rung = rung.filter { Self.holds(until: $1.advanced(by: Self.ringPause), at: now) }
        let isTooSoon =
            Self.countsSeconds(channel)
            && starts.last.map { now < $0.advanced(by: .seconds(1)) } == true
        guard now >= restsUntil, starts.count < channel.rate, !isTooSoon,
            !messages.contains(where: { $0.state == .sending }), let first = firstDue(at: now)
        else { return nil }
        let chosen =
            !messages[first].isOfIncident || channel.type.medium == .program
            ? [first] : digest(for: messages[first].address, channel)
        for index in chosen { messages[index].state = .sending }
        starts.append(now)
        return Delivery(
            AlertWords(language: channel.language).merging(chosen.map { messages[$0] }),
            by: channel
        )
    }

    /// The indices of the messages that are not blocked by an earlier one.
    private var heads: [Int] {
        var lines: Set<Message.Line> = []
        return messages.indices.filter {
            !messages[$0].isOfIncident || lines.insert(messages[$0].line).inserted
        }
    }

    private func dueTime(of message: Message, at now: Instant) -> Instant {
        // Before the first attempt, `due` is just the time on the submitter's clock.
        guard message.isOfIncident || message.tries > 0 else { return now }
        let quiet = message.isOfIncident ? rung[message.address.recipient] : nil
        let ends = [message.due, quiet?.advanced(by: Self.ringPause)].compactMap(\.self)
        return ends.filter { Self.holds(until: $0, at: now) }.max() ?? now
    }

    /// The index of the next due message: new alerts first, then failed alerts, then the rest.
    private func firstDue(at now: Instant) -> Int? {
        func rank(_ message: Message) -> Int {
            !message.isOfIncident ? 3 : message.isRefresh ? 2 : min(1, message.tries)
        }
        return heads.filter { dueTime(of: messages[$0], at: now) <= now }
            .min { rank(messages[$0]) < rank(messages[$1]) }
    }

    /// Selects as many alerts for `address` as one digest can name; phones get only a count.
    private func digest(for address: MessageAddress, _ channel: Channel) -> [Int] {
        var room = channel.type.medium.rings ? Int.max : channel.type.textLimit - Self.digestFrame
        var last: Message.Alert?
        let heads = overtaken.isEmpty ? [] : Set(heads)
        let alerts = messages.indices.filter {
            messages[$0].isOfIncident && messages[$0].address == address
                && (!overtaken.contains(messages[$0].id) || heads.contains($0))
        }
        return Array(
            alerts.prefix(Self.digestLimit).prefix { index in
                let alert = messages[index].alert
                let beginsLine =
                    alert?.kind != last?.kind || alert?.ending != last?.ending
                    || alert?.isRecovery != last?.isRecovery || alert?.remaining != last?.remaining
                let words = !beginsLine ? 2 : alert?.isRecovery == true ? 64 : 24
                room -= (alert?.subject.utf8.count ?? 0) + words
                last = alert
                return room >= 0
            }
        )
    }

    /// Completes the request in flight; returns its messages and superseded closing messages.
    package mutating func finish(
        _ attempt: Attempt,
        of type: ChannelType?,
        at now: Instant
    ) -> [Message] {
        if let pause = attempt.pause { restsUntil = now.advanced(by: pause) }
        let rings = type?.medium.rings == true
        if rings, attempt.outcome == .sent, let alert = sending.first(where: \.isBadNews) {
            rung[alert.address.recipient] = now
        }
        let unwanted = exchange(&unwanted, with: [])
        let inTheWay = attempt.outcome == .refused ? sendingEndsBeforeNews : []
        let ended = change(where: { $0.state == .sending }) { message in
            message.take(attempt, rings: rings)
            message.due = now.advanced(by: attempt.pause ?? Self.backoff(of: message, attempt))
            if message.state == .waiting, unwanted.contains(message.id) {
                message.state = .withdrawn
            }
        }
        messages =
            messages.filter { !inTheWay.contains($0.id) }
            + messages.filter { inTheWay.contains($0.id) }
        // A tool that tracks incidents separately needs every closing message, in any order.
        if type?.keepsIncidents != true { overtaken.formUnion(inTheWay) }
        let outdated = [.sent, .unknown].contains(attempt.outcome) ? dropEnds(behind: ended) : []
        if attempt.outcome == .sent { revive(at: now) }
        return ended + outdated
    }

    /// Drops and returns the closing messages that `news` has superseded.
    private mutating func dropEnds(behind news: [Message]) -> [Message] {
        guard !overtaken.isEmpty else { return [] }
        let lines = Set(news.map(\.line))
        let outdated = overtaken.subtracting(news.map(\.id))
        let dropped = change(where: { outdated.contains($0.id) && lines.contains($0.line) }) {
            $0.state = .refused
        }
        overtaken.formIntersection(messages.map(\.id))
        return dropped
    }

    /// The ids of in-flight closing messages that block newer messages about their subjects.
    private var sendingEndsBeforeNews: Set<String> {
        let news = Set(messages.filter { $0.state == .waiting && $0.isOfIncident }.map(\.line))
        return Set(
            sending.filter { $0.alert?.isRecovery == true && news.contains($0.line) }.map(\.id)
        )
    }

    private static func backoff(of message: Message, _ attempt: Attempt) -> Duration {
        let wait = Duration.seconds(backoff[min(message.tries, backoff.count) - 1])
        return message.isOfIncident || attempt.isHostFault ? min(wait, alertBackoff) : wait
    }

    /// Makes the failed messages due, now that the channel accepts messages again.
    ///
    /// Acts at most once a minute, so an address that always fails cannot use every other request.
    private mutating func revive(at now: Instant) {
        guard hasFailures, !Self.counts(revived, at: now) else { return }
        revived = now
        hurry(at: now)
    }

    /// Makes all failed messages due immediately.
    package mutating func hurry(at now: Instant) {
        for index in messages.indices where messages[index].tries > 0 {
            messages[index].due = min(now, messages[index].due)
        }
    }

    /// Drops and returns the alerts that no longer need to be delivered.
    ///
    /// Rejected alerts of `closed` incidents are not retried, and `settled` ones need no call.
    package mutating func drop(
        closed: Set<String>,
        settled: Set<String>,
        of type: ChannelType?
    ) -> [Message] {
        change(where: { message in
            message.state == .waiting && message.isBadNews
                && (message.wasRefused && closed.contains(message.thread)
                    || type?.medium == .call && settled.contains(message.thread))
        }) { $0.state = $0.wasRefused ? .refused : .withdrawn }
    }

    /// Drops and returns the messages that are stale or whose channel does not exist.
    package mutating func expire(_ type: ChannelType?, at now: Instant) -> [Message] {
        let oldest = type.map { now.advanced(by: .zero - $0.staleAfter) }
        return change(where: { message in
            message.state == .waiting && oldest.map { message.created < $0 } != false
        }) {
            $0.state = type == nil ? .refused : .expired
            if type == nil { $0.answer = "there is no channel \($0.address.channel)" }
        }
    }

    /// Withdraws and returns the waiting messages among `ids`.
    package mutating func withdraw(_ ids: Set<String>) -> [Message] {
        unwanted.formUnion(ids.intersection(sending.map(\.id)))
        return change(where: { $0.state == .waiting && ids.contains($0.id) }) {
            $0.state = .withdrawn
        }
    }

    /// Updates and returns the matching messages, up to as many as fit in one commit.
    private mutating func change(
        where isMeant: (Message) -> Bool,
        _ change: (inout Message) -> Void
    ) -> [Message] {
        let meant = messages.indices.filter { isMeant(messages[$0]) }.prefix(Self.digestLimit)
        guard !meant.isEmpty else { return [] }
        for index in meant { change(&messages[index]) }
        defer { messages.removeAll(where: \.state.isFinal) }
        return meant.map { messages[$0] }
    }
}

extension Message {
    /// The key of an ordered stream of messages: one recipient, incident kind and subject.
    fileprivate struct Line: Hashable {
        let kind: Incident.Kind?
        let subject: String?
        let recipient: String
    }

    fileprivate var line: Line {
        Line(kind: alert?.kind, subject: alert?.subject, recipient: address.recipient)
    }

    /// Records an attempt's result; `rings` means each attempt may ring a phone and costs money.
    fileprivate mutating func take(_ attempt: Attempt, rings: Bool) {
        tries += 1
        answer = attempt.answer
        wasRefused = attempt.outcome == .refused
        let isOnce = isTest || isRefresh
        switch attempt.outcome {
        case .sent: state = .sent
        case .refused: state = alert != nil && !isOnce && !attempt.isFinal ? .waiting : .refused
        case .later: state = isOnce ? .expired : .waiting
        case .unknown:
            // A duplicate alert is better than none, but other duplicates only cost money.
            let isLast = isOnce || rings && !isOfIncident
            let isWornOut = tries > 3 && mayBeSent && (rings || !isOfIncident)
            state = isLast || isWornOut ? .unknown : .waiting
            if state == .waiting { mayBeSent = true }
        }
    }
}

extension ChannelType.Medium {
    fileprivate var rings: Bool { self == .sms || self == .call }
}

extension ChannelType {
    fileprivate var keepsIncidents: Bool { self == .pagerduty || self == .alertmanager }
}
