// The queues of all channels, and the requests that are under way.

internal import LockLease
internal import Messages
internal import Operations
internal import Platform
internal import Sealing
internal import Synchronization
internal import Vocabulary

/// The shell around ``ChannelQueue``; it collects what has to be committed before anything is sent.
struct Outbox {
    private final class Answers: Sendable {
        let byChannel = Mutex<[ObjectKey: Attempt]>([:])
    }

    /// Beyond so many writes the next channel waits for the next commit.
    private static let writeLimit = 800

    var writes: [LedgerWrite] = []
    /// Alerts that were given up, and have certainly not arrived.
    var unheard: [Message] = []
    /// How fast each channel was written to.
    private(set) var paces: [String: Value]
    private let host: any CourierHost
    private var queues: [ObjectKey: ChannelQueue] = [:]
    private var busy: Set<ObjectKey> = []
    private let answers = Answers()

    init(_ host: any CourierHost, paces: [String: Value] = [:]) {
        (self.host, self.paces) = (host, paces)
    }

    var isSending: Bool { !busy.isEmpty }
    var isEmpty: Bool { queues.isEmpty }

    /// Takes over what the former courier has left; what it was sending may have arrived.
    mutating func load() async throws {
        let ids = try await host.store.ledger(under: MessageKeys.outbox).map {
            String($0.key.dropFirst(MessageKeys.outbox.count))
        }
        let messages = try await MessageLog(host.store).messages(ids, withDocuments: true)
        // What the log no longer keeps would count as waiting for ever.
        writes += Set(ids).subtracting(messages.map(\.id)).prefix(Self.writeLimit / 2).map {
            .remove(MessageKeys.outbox + $0)
        }
        for message in messages.sorted(by: Self.isEarlier) {
            queue(message)
            guard message.state == .sending else { continue }
            answers.byChannel.withLock {
                $0[message.channelKey] = Attempt(
                    .unknown,
                    "its node was lost while it was being sent"
                )
            }
        }
    }

    private static func isEarlier(_ one: Message, _ other: Message) -> Bool {
        (one.created, one.alert?.isRecovery == true ? 1 : 0) < (
            other.created, other.alert?.isRecovery == true ? 1 : 0
        )
    }

    /// Takes what others have posted or withdrawn; answers whether there was any.
    mutating func takeInbox() async throws -> Bool {
        let keys = try await host.store.ledger(
            in: LedgerRange(under: MessageKeys.inbox),
            limit: 100
        ).map(\.key)
        guard !keys.isEmpty else { return false }
        let names = keys.map { String($0.dropFirst(MessageKeys.inbox.count)) }
        let posted = try await MessageLog(host.store).messages(
            names.filter { !$0.hasSuffix(MessageKeys.withdrawal) },
            withDocuments: true
        )
        for message in posted.sorted(by: Self.isEarlier) { admit(message) }
        let withdrawn = Set(
            names.filter { $0.hasSuffix(MessageKeys.withdrawal) }.map {
                String($0.dropLast(MessageKeys.withdrawal.count))
            }
        )
        for key in queues.keys where !withdrawn.isEmpty {
            note(queues[key]?.withdraw(withdrawn) ?? [])
        }
        writes += keys.map { .remove($0) }
        return true
    }

    mutating func add(_ messages: [Message], _ rules: MessageRules) {
        for message in messages {
            writes += MessageKeys.writes(
                adding: message,
                keep: rules.channels[message.channelKey]?.keep
            )
            admit(message)
        }
    }

    private mutating func admit(_ message: Message) {
        guard
            message.alert != nil
                || queues[message.channelKey]?.messages.count ?? 0 < ChannelQueue.limit
        else {
            var refused = message
            (refused.state, refused.answer) = (
                .refused, "\(ChannelQueue.limit) others wait for this channel"
            )
            return note([refused])
        }
        writes.append(.put(MessageKeys.outbox + message.id, [1]))
        queue(message)
    }

    private mutating func queue(_ message: Message) {
        let pace = paces[message.channelKey.description] ?? .null
        queues[message.channelKey, default: ChannelQueue(pace: pace)].messages.append(message)
    }

    private mutating func note(_ messages: [Message]) {
        writes += messages.flatMap(MessageKeys.writes(changing:))
        unheard += messages.filter {
            $0.alert != nil && !$0.mayBeSent && [.refused, .expired].contains($0.state)
        }
        guard
            let lost = messages.first(where: { [.refused, .expired, .unknown].contains($0.state) })
        else { return }
        host.log.error(
            "message.not-sent",
            ["channel": lost.channelKey.description, "next": "rota message show \(lost.id)"]
        )
    }

    /// Takes in the answers that have come; what it returns is to be sent once ``writes`` are
    /// committed.
    mutating func step(_ rules: MessageRules, at now: Instant) -> [Delivery] {
        var deliveries: [Delivery] = []
        for key in queues.keys.shuffled() where writes.count < Self.writeLimit {
            let (channel, attempt) = (
                rules.channels[key], answers.byChannel.withLock { $0.removeValue(forKey: key) }
            )
            guard attempt != nil || !busy.contains(key), var queue = queues.removeValue(forKey: key)
            else { continue }
            if let attempt {
                busy.remove(key)
                let tried = queue.finish(attempt, of: channel?.type, at: now)
                writes += tried.map { [host] in
                    MessageKeys.write(attempt, of: $0, by: host.name, at: now)
                }
                note(tried)
            }
            note(queue.expire(channel?.type, at: now))
            if let channel, let delivery = queue.start(channel, at: now) {
                busy.insert(key)
                note(queue.sending)
                deliveries.append(delivery)
            }
            paces[key.description] = queue.pace
            if !queue.messages.isEmpty { queues[key] = queue }
        }
        paces = paces.filter { !ChannelQueue(pace: $1).isRested(at: now) }
        return deliveries
    }

    /// Sends in the background; a later ``step(_:at:)`` finds the answer.
    func send(_ delivery: Delivery, _ rules: MessageRules) {
        Task { [host, answers] in
            var (message, attempt) = (
                delivery.message,
                Attempt(
                    .later,
                    """
                    its secrets are sealed by another cluster's key; apply the channel with \
                    them again
                    """
                )
            )
            let (key, vault) = (message.channelKey, host.vault)
            if let channel = rules.opened(key, by: vault) {
                if message.showsOutput, message.document.code.isEmpty,
                    let run = try? await host.store.run(RunID(message.run))
                {
                    message.document.code = await host.output(of: run, limit: 1_500)
                }
                message.receiptURL = channel.receiptURL(
                    of: message.id,
                    token: vault.token(for: message.id)
                )
                attempt = await host.deliver(Delivery(message, by: channel))
            }
            answers.byChannel.withLock { [attempt] in $0[key] = attempt }
        }
    }
}
