package import API
internal import Fields
internal import Documents
package import LockLease
package import Messages
internal import Platform
package import Vocabulary

/// Queues messages for the notifier, and reads their delivery state.
///
/// Once one is posted, only the notifier changes it.
package struct MessageLog: Sendable {
    /// A commit has at most ten conditions, and room for one large document.
    private static let messagesPerCommit = 10
    private static let largeDocumentBytes = 100_000
    private static let withdrawalsPerCommit = 250
    /// How many messages each poll of ``wait(for:limit:)`` reads.
    private static let polledAtOnce = 50

    private let store: any LeaseStore
    var ledger: Ledger { Ledger(store) }

    package init(_ store: any LeaseStore) { self.store = store }

    /// Stores the `messages` that do not exist yet; after a failure, retry with the same messages.
    ///
    /// A message that an earlier run definitely failed to send starts over. `audit` is written with
    /// the first message, unless that already exists.
    ///
    /// - Throws: If the messages exceed their tenant's quota, in which case none is stored.
    package func post(
        _ messages: [Message],
        keep: Duration,
        auditing audit: [LedgerWrite] = []
    ) async throws {
        let receipt = try await admit(messages)  // A key that keeps a retry from counting twice.
        let hasLarge = messages.contains {
            JSON.bytes($0.document.value).count > Self.largeDocumentBytes
        }
        let step = hasLarge ? 1 : Self.messagesPerCommit
        for part in messages.slices(ofAtMost: step) where !Task.isCancelled {
            try await Ledger.retrying {
                let stored = try await ledger.values(part.map { MessageKeys.state($0.id) })
                var writes: [LedgerWrite] = []
                for message in part {
                    let key = MessageKeys.state(message.id)
                    let old = stored[key].map { Message($0, document: .null) }
                    if let old, !old.needsResend(in: message.run) { continue }
                    writes.append(.expect(key, stored[key].map { JSON.bytes($0) }))
                    let additions = MessageKeys.writes(adding: message, keep: keep)
                    // The first two writes are the state and the document. A message that starts
                    // over keeps its line in the log, and its expiry.
                    writes += additions.prefix(old == nil ? .max : 2)
                    writes.append(MessageKeys.write(posting: message))
                }
                if part.startIndex == 0, !writes.isEmpty { writes += audit }
                if let receipt, part.endIndex == messages.count { writes.append(.remove(receipt)) }
                if !writes.isEmpty { try await ledger.post(writes) }
            }
        }
    }

    /// Asks the notifier to drop those of `ids` that it has not begun to send.
    package func withdraw(_ ids: [String], of tenant: String) async throws {
        for part in ids.slices(ofAtMost: Self.withdrawalsPerCommit) {
            try await ledger.post(part.map { MessageKeys.write(withdrawing: $0, of: tenant) })
        }
    }

    /// The stored messages among `ids`, in the same order.
    package func messages(_ ids: [String], withDocuments: Bool = false) async throws -> [Message] {
        var found: [Message] = []
        for part in ids.slices(ofAtMost: withDocuments ? 10 : 100) {
            let values = try await ledger.values(
                part.map(MessageKeys.state) + (withDocuments ? part.map(MessageKeys.document) : [])
            )
            found += part.compactMap { id in
                values[MessageKeys.state(id)].map {
                    Message($0, document: values[MessageKeys.document(id)] ?? .null)
                }
            }
        }
        return found
    }

    /// Returns once every one of `ids` is sent or given up, or after about `limit`.
    package func wait(for ids: [String], limit: Duration = .seconds(Int32.max)) async throws {
        var (rest, waited) = (ids[...], Duration.zero)
        while !rest.isEmpty, waited < limit, !Task.isCancelled {
            let polled = try await messages(Array(rest.prefix(Self.polledAtOnce)))
            if polled.allSatisfy(\.state.isFinal) {
                rest = rest.dropFirst(Self.polledAtOnce)
                continue
            }
            let pause = min(.seconds(2), .milliseconds(50) + waited / 10)
            await Task.pause(for: pause)
            waited += pause
        }
    }

    /// A message with its text, delivery attempts and the provider's delivery status.
    ///
    /// If the message contains a table, the view has only the number of its rows.
    package func entry(_ id: String, in tenant: String) async throws -> MessageView? {
        guard id.allSatisfy(\.isHexDigit) else { return nil }
        let prefix = MessageKeys.prefix(id)
        let parts = try await ledger.values(under: prefix)
        let part = { key in parts.first { prefix + $0.name == key }?.value }
        guard let state = part(MessageKeys.state(id)) else { return nil }
        let message = Message(state, document: part(MessageKeys.document(id)) ?? .null)
        guard message.tenant == tenant else { return nil }
        var view = MessageView(message)
        view.attempts = parts.filter { (prefix + $0.name).hasPrefix(MessageKeys.tries(id)) }
            .map { MessageView.Try(lenient: $0.value) }
        view.receipt = part(MessageKeys.receipt(id)).map(MessageView.Receipt.init(lenient:))
        return view
    }

    /// A page of the entries of `tenant` that satisfy `isWanted`, newest first.
    ///
    /// One call scans at most a thousand messages, none from before `start`. `fit` is a cheap first
    /// filter, applied before a message's text and delivery attempts are read. Entries that
    /// `isWanted` then rejects still count towards the page's byte limit, so a page may be short.
    package func page(
        of tenant: String,
        after cursor: String?,
        limit: Int,
        since start: Instant? = nil,
        among fit: ((Message) -> Bool)? = nil,
        where isWanted: (MessageView) -> Bool
    ) async throws -> ListPage<Encoded<MessageView>> {
        let prefix = MessageKeys.log(of: tenant)
        var range = LedgerRange(under: prefix)
        range.after += cursor ?? ""
        if let start, start > .epoch { range.before = MessageKeys.log(of: tenant, at: start) }
        let lines = try await ledger.entries(in: range, limit: PageLimits.items + 1)
        let cursorOf = { (line: LedgerEntry) in String(line.key.dropFirst(prefix.count)) }
        let scanned = lines.prefix(PageLimits.items)
        let next = lines.count > scanned.count ? scanned.last.map(cursorOf) : nil
        var page = ListPage<Encoded<MessageView>>(limit: limit, next: next)
        let ids = scanned.map { String(decoding: $0.value, as: UTF8.self) }
        var fitting = Set(ids)
        if let fit { fitting = Set(try await messages(ids).filter(fit).map(\.id)) }
        for (line, id) in zip(scanned, ids) where fitting.contains(id) {
            guard let entry = try await entry(id, in: tenant) else { continue }
            let hasCapacity =
                isWanted(entry)
                ? page.add(entry, cursor: cursorOf(line))
                : page.skip(bytes: JSON.bytes(entry.value).count, cursor: cursorOf(line))
            guard hasCapacity else { break }
        }
        return page
    }

    /// Records a provider's delivery status, ignoring intermediate ones, which may arrive late.
    package func record(receipt status: String, of id: String, at now: Instant) async throws {
        let intermediate = ["queued", "sending", "sent", "initiated", "ringing", "in-progress"]
        guard !intermediate.contains(status), let message = try await messages([id]).first
        else { return }
        var receipt = MessageView.Receipt()
        receipt.status = status.truncated(to: 60).sanitized
        receipt.received = now
        var writes = [LedgerWrite.setting(MessageKeys.receipt(id), to: receipt.value)]
        if message.isFiringAlert, ["no-answer", "busy", "failed", "undelivered"].contains(status) {
            writes.append(MessageKeys.write(unanswered: message))
        }
        try await ledger.post(writes)
    }

    /// The stored incidents of `tenant`, or of all tenants if it is `nil`.
    package func incidents(in tenant: String?) async throws -> [Incident] {
        try await ledger.values(under: MessageKeys.incidents).compactMap { Incident($0.value) }
            .filter { tenant == nil || $0.topic.tenant == tenant }
    }

    /// The unexpired silences of all tenants.
    package func silences(at now: Instant) async throws -> [Silence] {
        try await ledger.values(under: MessageKeys.silences).map { Silence(lenient: $0.value) }
            .filter { $0.until > now }
    }
}
