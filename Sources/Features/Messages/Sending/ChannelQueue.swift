// What waits for one channel: which is next, what goes together, when to try again.

package import Vocabulary

/// The unsent messages of one channel, oldest first.
///
/// One request is under way at a time.
package struct ChannelQueue: Sendable {
    /// The most that wait.
    package static let limit = 10_000
    /// No back-off, pause or policy's `group` is longer; a time further ahead is a wrong clock's.
    static let longestWait = Duration.seconds(3_600)
    private static let digestLimit = 250
    private static let backoff = [5, 30, 120, 600, 1_800, 3_600]
    /// A provider's minute begins when a request arrives, which is a little later than ours.
    private static let minute = Duration.seconds(62)

    package var messages: [Message] = []
    private var starts: [Instant]
    private var restsUntil: Instant
    /// Withdrawn while their request was under way.
    private var unwanted: Set<String> = []

    /// Goes on at the ``pace`` of an earlier one.
    package init(pace: Value = .null) {
        starts = pace.items("starts").compactMap(\.integer).map(Instant.init(unixMilliseconds:))
        restsUntil = pace["rests_until"]?.instant ?? .epoch
    }

    /// What the channel's rate is counted by.
    package var pace: Value {
        [
            "starts": .array(starts.map { .integer($0.unixMilliseconds) }),
            "rests_until": .of(restsUntil),
        ]
    }

    /// Whether its pace holds nothing back any more.
    package func isRested(at now: Instant) -> Bool {
        !Self.holds(until: restsUntil, at: now) && !starts.contains { Self.counts($0, at: now) }
    }

    private static func holds(until end: Instant, at now: Instant) -> Bool {
        now < end && end <= now.advanced(by: longestWait)
    }

    /// Whether a request that began at `start` counts towards the rate.
    private static func counts(_ start: Instant, at now: Instant) -> Bool {
        now < start.advanced(by: minute) && start <= now.advanced(by: minute)
    }

    /// The messages of the request that is under way.
    package var sending: [Message] { messages.filter { $0.state == .sending } }

    /// Begins the next request, if one is due and the channel's rate allows it.
    ///
    /// An alert takes along the others for its recipient, also those that are not due yet.
    package mutating func start(_ channel: Channel, at now: Instant) -> Delivery? {
        starts.removeAll { !Self.counts($0, at: now) }
        if !Self.holds(until: restsUntil, at: now) { restsUntil = .epoch }
        // Chats also count by the second.
        let isTooSoon =
            channel.type.medium == .chat && channel.rate <= 60
            && starts.last.map { now < $0.advanced(by: .seconds(1)) } == true
        guard now >= restsUntil, starts.count < channel.rate, !isTooSoon,
            !messages.contains(where: { $0.state == .sending }), let first = firstDue(at: now)
        else { return nil }
        let chosen =
            messages[first].alert == nil || channel.type.medium == .program
            ? [first] : digest(for: messages[first].address, channel)
        for index in chosen { messages[index].state = .sending }
        starts.append(now)
        return Delivery(
            AlertWords(language: channel.language).merging(chosen.map { messages[$0] }),
            by: channel
        )
    }

    /// Alerts go first, and "recovered" never overtakes the alert that it ends.
    private func firstDue(at now: Instant) -> Int? {
        var threads: Set<String> = []
        return messages.firstIndex {
            $0.alert != nil && threads.insert($0.thread + $0.address.recipient).inserted
                && !Self.holds(until: $0.due, at: now)
        }
            ?? messages.firstIndex {
                // Until the first try, `due` is only the time on its poster's clock.
                $0.alert == nil && ($0.tries == 0 || !Self.holds(until: $0.due, at: now))
            }
    }

    /// As many alerts for `address` as can all be named; a telephone only hears how many they are.
    private func digest(for address: MessageAddress, _ channel: Channel) -> [Int] {
        var room =
            [.sms, .call].contains(channel.type.medium) ? Int.max : channel.type.textLimit - 200
        var last: Message.Alert?
        let alerts = messages.indices.filter {
            messages[$0].alert != nil && messages[$0].address == address
        }
        return Array(
            alerts.prefix(Self.digestLimit).prefix { index in
                let alert = messages[index].alert
                let beginsLine = alert?.kind != last?.kind || alert?.isRecovery != last?.isRecovery
                room -= (alert?.subject.utf8.count ?? 0) + (beginsLine ? 24 : 2)
                last = alert
                return room >= 0
            }
        )
    }

    /// Ends the request that is under way; answers its messages as they stand now.
    package mutating func finish(
        _ attempt: Attempt,
        of type: ChannelType?,
        at now: Instant
    ) -> [Message] {
        if let pause = attempt.pause { restsUntil = now.advanced(by: pause) }
        let unwanted = exchange(&unwanted, with: [])
        return change(where: { $0.state == .sending }) { message in
            let wait = Duration.seconds(Self.backoff[min(message.tries, Self.backoff.count - 1)])
            message.due = now.advanced(by: attempt.pause ?? wait)
            message.tries += 1
            message.answer = attempt.answer
            // A second alert is better than none; a second greeting is only paid twice.
            let isCostly = message.alert == nil && [.sms, .call].contains(type?.medium)
            switch attempt.outcome {
            case .sent: message.state = .sent
            case .refused: message.state = .refused
            case .later: message.state = message.isTest ? .expired : .waiting
            case .unknown
            where isCostly || message.isTest || message.tries > 3 && message.mayBeSent:
                message.state = .unknown
            case .unknown: (message.state, message.mayBeSent) = (.waiting, true)
            }
            if message.state == .waiting, unwanted.contains(message.id) {
                message.state = .withdrawn
            }
        }
    }

    /// Gives up what is no news any more, or has no channel; answers that.
    package mutating func expire(_ type: ChannelType?, at now: Instant) -> [Message] {
        let oldest = type.map { now.advanced(by: .zero - $0.staleAfter) }
        return change(where: { message in
            message.state == .waiting && oldest.map { message.created < $0 } != false
        }) {
            $0.state = type == nil ? .refused : .expired
            if type == nil { $0.answer = "there is no channel \($0.address.channel)" }
        }
    }

    /// Takes back those of `ids` that wait; answers them.
    package mutating func withdraw(_ ids: Set<String>) -> [Message] {
        unwanted.formUnion(ids.intersection(sending.map(\.id)))
        return change(where: { $0.state == .waiting && ids.contains($0.id) }) {
            $0.state = .withdrawn
        }
    }

    /// No more at once than fit into one commit.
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
