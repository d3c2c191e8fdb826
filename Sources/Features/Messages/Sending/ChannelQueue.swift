// A channel's outgoing queue: ordering, grouping and retries.

package import Vocabulary

/// The unsent messages of one channel, oldest first.
///
/// At most one request is in flight at a time. A digest merges several alerts into one request, and
/// a closing message reports that an incident is over.
package struct ChannelQueue: Sendable {
    /// The maximum number of queued messages.
    package static let limit = 10_000
    /// The longest that a retry, a provider's pause or a policy's grouping can delay a message.
    ///
    /// A time further in the future must come from a wrong clock, and is not waited for.
    static let longestWait = Duration.seconds(3_600)
    private static let digestLimit = 250
    /// The bytes that a digest needs for its title, its fields and its link.
    private static let digestOverhead = 600
    /// The seconds to wait after the first, second and later failures; the last entry repeats.
    private static let backoff = [5, 30, 120, 600, 1_800, 3_600]
    /// The longest retry delay for an alert, unless the provider requests a longer one.
    private static let alertBackoff = Duration.seconds(300)
    /// The time after a call or SMS during which further alerts for that phone are batched.
    private static let phoneBatchWindow = Duration.seconds(180)
    /// The rate limit window, padded because the provider's starts only when the request arrives.
    private static let rateWindow = Duration.seconds(62)

    package var messages: [Message] = []
    /// When the requests within ``rateWindow`` began.
    private var starts: [Instant]
    private var pausedUntil: Instant
    /// When each phone number last received an alert.
    private var lastPhoneAlerts: [String: Instant]
    /// When a successful delivery last made the failed messages due again.
    private var lastRetryAll = Instant.epoch
    /// The ids of messages withdrawn while their request was in flight.
    private var unwanted: Set<String> = []
    /// Rejected closing messages requeued behind newer ones, and dropped if those are sent.
    private var overtaken: Set<String> = []

    /// Creates a queue that resumes from the ``sendRate`` of an earlier one.
    package init(sendRate: Value = .null) {
        starts = sendRate.items("starts").compactMap(\.integer).map(Instant.init(unixMilliseconds:))
        pausedUntil = sendRate["rests_until"]?.instant ?? .epoch
        lastPhoneAlerts = sendRate["rung"]?.object?.compactMapValues(\.instant) ?? [:]
    }

    /// The serialized state of the channel's rate limiter.
    package var sendRate: Value {
        let sendRate: Value = [
            "starts": .array(starts.map { .integer($0.unixMilliseconds) }),
            "rests_until": .of(pausedUntil),
        ]
        return lastPhoneAlerts.isEmpty
            ? sendRate : sendRate.with(["rung": .object(lastPhoneAlerts.mapValues { .of($0) })])
    }

    /// Whether the rate limiter's state has expired, so that it delays no message.
    package func isLimiterIdle(at now: Instant) -> Bool {
        !Self.isPending(until: pausedUntil, at: now)
            && !starts.contains { Self.isRecent($0, at: now) }
            && !lastPhoneAlerts.values.contains {
                Self.isPending(until: $0 + Self.phoneBatchWindow, at: now)
            }
    }

    /// Whether `end` is in the future, by no more than ``longestWait``.
    private static func isPending(until end: Instant, at now: Instant) -> Bool {
        now < end && end <= now + longestWait
    }

    /// Whether a request that began at `start` counts towards the rate; not if dated far ahead.
    private static func isRecent(_ start: Instant, at now: Instant) -> Bool {
        now < start + rateWindow && start <= now + rateWindow
    }

    /// The messages in the request that is in flight.
    package var sending: [Message] { messages.filter { $0.state == .sending } }

    /// Whether any message has failed and is waiting for a retry.
    package var hasFailures: Bool { messages.contains { $0.tries > 0 } }

    /// Queues `message`, and returns the earlier messages that this changed.
    ///
    /// Alerts about one subject are sent in order, so one that waits for a retry would hold up
    /// `message`. It is abandoned if the provider rejected it, unless it is a closing message, and
    /// is otherwise made due no later than `message`.
    package mutating func add(_ message: Message) -> [Message] {
        defer { messages.append(message) }
        guard message.isOfIncident, !message.isRefresh, hasFailures else { return [] }
        let orderingKey = message.orderingKey
        return change(where: {
            $0.tries > 0 && $0.state == .waiting && $0.orderingKey == orderingKey
        }) {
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
            let due = unblocked.map({ dueTime(of: messages[$0], at: now) }).min()
        else { return nil }
        let isAtRateLimit = starts.count >= channel.rate
        let windowEnd = isAtRateLimit ? starts.first?.advanced(by: Self.rateWindow) : nil
        let gapEnd = Self.limitsPerSecond(channel) ? starts.last?.advanced(by: .seconds(1)) : nil
        return [due, pausedUntil, windowEnd, gapEnd].compactMap(\.self).max()
    }

    /// Whether the channel's requests must also be at least a second apart.
    private static func limitsPerSecond(_ channel: Channel) -> Bool {
        channel.type.medium == .chat && channel.rate <= 60
    }

    /// Starts the next request, if one is due and the channel's rate limit allows it.
    ///
    /// An alert is merged with the others for its recipient, due or not, unless a program gets it.
    package mutating func start(_ channel: Channel, at now: Instant) -> MessageDelivery? {
        starts.removeAll { !Self.isRecent($0, at: now) }
        if !Self.isPending(until: pausedUntil, at: now) { pausedUntil = .epoch }
        lastPhoneAlerts = lastPhoneAlerts.filter {
            Self.isPending(until: $1 + Self.phoneBatchWindow, at: now)
        }
        let isTooSoon =
            Self.limitsPerSecond(channel)
            && starts.last.map { now < $0 + .seconds(1) } == true
        guard now >= pausedUntil, starts.count < channel.rate, !isTooSoon,
            !messages.contains(where: { $0.state == .sending }), let first = firstDue(at: now)
        else { return nil }
        let chosen =
            !messages[first].isOfIncident || channel.type.medium == .program
            ? [first] : digest(for: messages[first].address, channel)
        for index in chosen { messages[index].state = .sending }
        starts.append(now)
        return MessageDelivery(
            AlertRenderer(language: channel.language).merging(chosen.map { messages[$0] }),
            by: channel
        )
    }

    /// The indices of the messages that are not blocked by an earlier one.
    private var unblocked: [Int] {
        var keys: Set<Message.OrderingKey> = []
        return messages.indices.filter {
            !messages[$0].isOfIncident || keys.insert(messages[$0].orderingKey).inserted
        }
    }

    private func dueTime(of message: Message, at now: Instant) -> Instant {
        // Before the first attempt, `due` is just the time on the submitter's clock.
        guard message.isOfIncident || message.tries > 0 else { return now }
        let lastAlert = message.isOfIncident ? lastPhoneAlerts[message.address.recipient] : nil
        let ends = [message.due, lastAlert?.advanced(by: Self.phoneBatchWindow)].compactMap(\.self)
        return ends.filter { Self.isPending(until: $0, at: now) }.max() ?? now
    }

    /// The index of the next due message: new alerts, then retried ones, refreshes, and the rest.
    private func firstDue(at now: Instant) -> Int? {
        func rank(_ message: Message) -> Int {
            guard message.isOfIncident else { return 3 }
            return message.isRefresh ? 2 : min(1, message.tries)
        }
        return unblocked.filter { dueTime(of: messages[$0], at: now) <= now }
            .min { rank(messages[$0]) < rank(messages[$1]) }
    }

    /// The indices of as many alerts for `address` as fit into one digest.
    ///
    /// The text limit is ignored for an SMS or call, which only needs to say how many there are.
    private func digest(for address: MessageAddress, _ channel: Channel) -> [Int] {
        var capacity =
            channel.type.medium.isPhone ? Int.max : channel.type.textLimit - Self.digestOverhead
        var last: Message.Alert?
        let unblocked = overtaken.isEmpty ? [] : Set(unblocked)
        // A requeued closing message stays out while a newer one about its subject is ahead of it.
        let alerts = messages.indices.filter {
            messages[$0].isOfIncident && messages[$0].address == address
                && (!overtaken.contains(messages[$0].id) || unblocked.contains($0))
        }
        return Array(
            alerts.prefix(Self.digestLimit).prefix { index in
                let alert = messages[index].alert
                let beginsLine =
                    alert?.kind != last?.kind || alert?.ending != last?.ending
                    || alert?.isRecovery != last?.isRecovery || alert?.remaining != last?.remaining
                // A subject follows a status word (longer for a closing) on a new line, or a comma.
                let labelBytes = alert?.isRecovery == true ? 64 : 24
                let overhead = beginsLine ? labelBytes : 2
                capacity -= (alert?.subject.utf8.count ?? 0) + overhead
                last = alert
                return capacity >= 0
            }
        )
    }

    /// Completes the request in flight; returns its messages and superseded closing messages.
    package mutating func finish(
        _ attempt: Attempt,
        of type: ChannelType?,
        at now: Instant
    ) -> [Message] {
        if let pause = attempt.pause { pausedUntil = now + pause }
        let isPhone = type?.medium.isPhone == true
        if isPhone, attempt.outcome == .sent, let alert = sending.first(where: \.isFiringAlert) {
            lastPhoneAlerts[alert.address.recipient] = now
        }
        let unwanted = exchange(&unwanted, with: [])
        let blocking = attempt.outcome == .refused ? blockingClosings : []
        let ended = change(where: { $0.state == .sending }) { message in
            message.record(attempt, isPhone: isPhone)
            message.due = now + (attempt.pause ?? Self.backoff(of: message, attempt))
            if message.state == .waiting, unwanted.contains(message.id) {
                message.state = .withdrawn
            }
        }
        // Rejected closing messages move behind the newer messages that they would block.
        messages =
            messages.filter { !blocking.contains($0.id) }
            + messages.filter { blocking.contains($0.id) }
        // A tool that tracks incidents separately needs every closing message, in any order.
        if type?.keepsIncidents != true { overtaken.formUnion(blocking) }
        let outdated =
            [.sent, .unknown].contains(attempt.outcome) ? dropClosings(behind: ended) : []
        if attempt.outcome == .sent { retryAfterSuccess(at: now) }
        return ended + outdated
    }

    /// Drops and returns the closing messages that `newer` has superseded.
    private mutating func dropClosings(behind newer: [Message]) -> [Message] {
        guard !overtaken.isEmpty else { return [] }
        let keys = Set(newer.map(\.orderingKey))
        let outdated = overtaken.subtracting(newer.map(\.id))
        let dropped = change(where: { outdated.contains($0.id) && keys.contains($0.orderingKey) }) {
            $0.state = .refused
        }
        overtaken.formIntersection(messages.map(\.id))
        return dropped
    }

    /// The ids of in-flight closing messages that block newer messages about their subjects.
    private var blockingClosings: Set<String> {
        let waiting = messages.filter { $0.state == .waiting && $0.isOfIncident }
        let newer = Set(waiting.map(\.orderingKey))
        let closings = sending.filter { $0.alert?.isRecovery == true }
        return Set(closings.filter { newer.contains($0.orderingKey) }.map(\.id))
    }

    private static func backoff(of message: Message, _ attempt: Attempt) -> Duration {
        let wait = Duration.seconds(backoff[min(message.tries, backoff.count) - 1])
        return message.isOfIncident || attempt.isHostFailure ? min(wait, alertBackoff) : wait
    }

    /// Makes the failed messages due, now that the channel accepts messages again.
    ///
    /// Acts at most once a minute, so an address that always fails cannot use every other request.
    private mutating func retryAfterSuccess(at now: Instant) {
        guard hasFailures, !Self.isRecent(lastRetryAll, at: now) else { return }
        lastRetryAll = now
        retryNow(at: now)
    }

    /// Makes all failed messages due immediately.
    package mutating func retryNow(at now: Instant) {
        for index in messages.indices where messages[index].tries > 0 {
            messages[index].due = min(now, messages[index].due)
        }
    }

    /// Drops and returns the alerts that no longer need to be delivered.
    ///
    /// Both sets hold incident ids. Rejected alerts of `closed` incidents are not retried, and
    /// phone calls are cancelled for `settled` ones, which are closed or acknowledged.
    package mutating func drop(
        closed: Set<String>,
        settled: Set<String>,
        of type: ChannelType?
    ) -> [Message] {
        change(where: { message in
            guard message.state == .waiting, message.isFiringAlert else { return false }
            let isNeedlessRetry = message.wasRefused && closed.contains(message.thread)
            let isNeedlessCall = type?.medium == .call && settled.contains(message.thread)
            return isNeedlessRetry || isNeedlessCall
        }) { $0.state = $0.wasRefused ? .refused : .withdrawn }
    }

    /// Drops and returns the messages that are stale or whose channel does not exist.
    package mutating func expire(_ type: ChannelType?, at now: Instant) -> [Message] {
        guard let type else {
            return change(where: { $0.state == .waiting }) {
                $0.state = .refused
                $0.response = "there is no channel \($0.address.channel)"
            }
        }
        let oldest = now - type.staleAfter
        return change(where: { $0.state == .waiting && $0.created < oldest }) {
            $0.state = .expired
        }
    }

    /// Withdraws and returns the waiting messages among `ids`.
    package mutating func withdraw(_ ids: Set<String>) -> [Message] {
        unwanted.formUnion(ids.intersection(sending.map(\.id)))
        return change(where: { $0.state == .waiting && ids.contains($0.id) }) {
            $0.state = .withdrawn
        }
    }

    /// Updates and returns up to ``digestLimit`` matching messages, dequeuing those now finished.
    private mutating func change(
        where matches: (Message) -> Bool,
        _ change: (inout Message) -> Void
    ) -> [Message] {
        let matching = messages.indices.filter { matches(messages[$0]) }.prefix(Self.digestLimit)
        guard !matching.isEmpty else { return [] }
        for index in matching { change(&messages[index]) }
        defer { messages.removeAll(where: \.state.isFinal) }
        return matching.map { messages[$0] }
    }
}

extension Message {
    /// The key of an ordered stream of messages: one recipient, incident kind and subject.
    fileprivate struct OrderingKey: Hashable {
        let kind: Incident.Kind?
        let subject: String?
        let recipient: String
    }

    fileprivate var orderingKey: OrderingKey {
        OrderingKey(kind: alert?.kind, subject: alert?.subject, recipient: address.recipient)
    }

    /// Beyond this many attempts, a repeated unknown outcome ends a message's retries, except for
    /// an alert that does not go to a phone.
    private static let repeatLimit = 3

    /// Records an attempt's result; `isPhone` means each attempt may ring a phone and costs money.
    fileprivate mutating func record(_ attempt: Attempt, isPhone: Bool) {
        tries += 1
        response = attempt.response
        wasRefused = attempt.outcome == .refused
        let isTriedOnce = isTest || isRefresh
        switch attempt.outcome {
        case .sent: state = .sent
        case .refused:
            state = alert != nil && !isTriedOnce && !attempt.isFinal ? .waiting : .refused
        case .later: state = isTriedOnce ? .expired : .waiting
        case .unknown:
            // A duplicate alert is better than none, but other duplicates only cost money.
            let allowsNoRepeat = isTriedOnce || isSentOnce || (isPhone && !isOfIncident)
            let hasRepeatLimit = isPhone || !isOfIncident
            let isExhausted = hasRepeatLimit && mayBeSent && tries > Self.repeatLimit
            state = allowsNoRepeat || isExhausted ? .unknown : .waiting
            if state == .waiting { mayBeSent = true }
        }
    }
}

extension ChannelType.Medium {
    fileprivate var isPhone: Bool { self == .sms || self == .call }
}

extension ChannelType {
    fileprivate var keepsIncidents: Bool { self == .pagerduty || self == .alertmanager }
}
