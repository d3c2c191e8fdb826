// The protocol between a node and its runner: one JSON document per line.

internal import Documents
package import LogSink
package import Messages
package import Vocabulary

/// A message from a node to its runner.
package enum RunnerRequest: Equatable, Sendable {
    /// The first message; the runner responds with its state, ending in ``RunnerEvent/ready``.
    case hello(ProtocolVersions, address: String)
    /// Keep this file locked while there are runs, so that the node's store session does not appear
    /// dead while the node restarts.
    case hold(path: String)
    /// The session whose runs may start and continue; `nil` ends all runs.
    case trust(SessionTrust?)
    case start(RunOrder)
    /// Any number of small orders; since version 6.
    case startBatch(OrderBatch)
    case kill(KillOrder)
    /// The store has recorded the run's end, so the runner may forget the run.
    case recorded(RunID)
    /// Like ``recorded(_:)``, for all the ends of one commit; since version 5.
    case recordedBatch([RunID])
    /// Reports the end of a run's asynchronous work, authenticated by its token.
    ///
    /// The response is ``RunnerEvent/callback(_:isKnown:)`` with the same number.
    case callback(Int64, RunID, token: String, CallbackOutcome)
    /// Asks for a response with the same number, once all earlier requests have been handled.
    ///
    /// Every release reads its encoding, which is that of a callback without a run.
    case ping(Int64)
    /// Try once to send a message, such as a mail or a webhook call.
    ///
    /// The response is ``RunnerEvent/tried(_:_:)`` with the same number.
    case deliver(Int64, MessageDelivery)
    /// The delivery outcome of a run's messages.
    case settled(RunID, CallbackOutcome)
    /// A worker's report; the response is ``RunnerEvent/worked(_:_:)`` with the same number.
    case work(Int64, Value)
    /// Give the run up for another attempt, since no worker has taken it.
    case giveBack(RunID)
    /// Leave this run's Pod running for another node to take over; since version 3.
    case handOver(RunID)
    /// The new earliest start of a run that must not overlap with this one; since version 4.
    case successor(of: RunID, at: Instant)
    /// The results of a ``RunnerEvent/outbox(_:)``; since version 7.
    case outbox(OutboxMessage)
    case prune(LogRetention)
    /// End all runs after at most `grace`, respond with ``RunnerEvent/stopped``, and exit.
    case stop(grace: Duration)
}

/// A message from a runner to its node.
package enum RunnerEvent: Equatable, Sendable {
    /// The first message on a connection.
    case hello(ProtocolVersions)
    /// The path of the host rule that the runner uses; since version 3.
    case rule(path: String)
    /// A run that is running, or whose report follows.
    case known(RunOrder)
    /// A run's outcome, resent on every connection until ``RunnerRequest/recorded(_:)``.
    case report(RunReport)
    /// Like ``report(_:)``, for one or more runs that ended together; since version 6.
    ///
    /// Decoding fills `unreadable` with the runs whose reports are invalid.
    case reportBatch([RunReport], unreadable: [RunID] = [])
    /// Runs whose orders the runner cannot read; since version 6.
    ///
    /// An invalid ``report(_:)`` is decoded as this too.
    case unreadable([RunID])
    /// The runner has sent all the state that it had at the handshake.
    case ready
    /// Whether a callback's token belongs to a run that waits for it.
    case callback(Int64, isKnown: Bool)
    /// The outcome of the `deliver` request with this number.
    case tried(Int64, Attempt)
    /// The response for the worker, to the `work` request with this number.
    case worked(Int64, Value)
    /// Messages to deliver, resent on every connection until ``RunnerRequest/settled(_:_:)``.
    case messages(MessageOrder)
    /// HTTP calls that are waiting for slow servers, resent on every connection; since version 5.
    case slowCalls([RunID])
    /// Why the host can start no tasks, or `nil` once it can again; since version 7.
    ///
    /// It precedes the reports of the runs that are given back for it, and a handshake's ``ready``.
    case hostError(String?)
    /// Rows to apply, resent on every connection until they have results; since version 7.
    case outbox(OutboxMessage)
    case stopped
}

/// The runner protocol versions that this release supports.
///
/// An updated node may find a runner of its previous release with running tasks, so version 1
/// (release 0.1.0) stays supported. A later feature is used only if both sides support it. Version
/// 2 adds inputs, results, approvals, the state `skipped`, messages and workers. Version 3 adds
/// `{{json.NAME}}` in templates, scripts and files, and the values of a tenant's secrets. Version 4
/// lets tasks continue through a store outage, and adds their local time. Version 5 adds reports of
/// slow calls and batches of recorded runs. Version 6 adds batches of orders and of reports.
/// Version 7 adds `node_loss: never`, host errors and outboxes. No release had 4 or 5 as its newest
/// version.
///
/// A node recognizes a runner of an earlier release by this number, so every release must raise it.
package let runnerProtocolVersions = ProtocolVersions(1...7)

/// The fields of one protocol line: its message type in `word`, and the arguments.
private typealias Line = KeyedMapping<LineKey>

private enum LineKey: String {
    case word, version, newest, address, path, session, until, grace, order, report, policy
    case number, run, runs, token, succeeded, message, known, values, table
}

extension Line {
    private static let byteLimit = 8 << 20

    fileprivate init?(bytes: [UInt8]) {
        guard let value = JSON.parseIfValid(bytes, limit: Self.byteLimit) else { return nil }
        self.init(value)
    }

    /// Encodes a message, given as its type and its other fields.
    fileprivate static func bytes(of message: (some RawRepresentable<String>, Self)) -> [UInt8] {
        var line = message.1
        line[.word] = .string(message.0.rawValue)
        return JSON.bytes(line.value)
    }

    /// The fields of `document`, plus the `number` that matches a response to its request.
    fileprivate init(_ document: Vocabulary.Value, number: Int64) {
        self.init(document)
        self[.number] = .integer(number)
    }

    fileprivate var number: Int64? { self[.number]?.integer }
    fileprivate var runs: [RunID] { items(.runs).compactMap(\.string).map { RunID($0) } }
    fileprivate var run: RunID? { self[.run]?.string.map { RunID($0) } }
}

extension RunnerRequest {
    private enum MessageType: String {
        case hello, hold, trust, distrust, start, kill, recorded, callback, prune, stop
        // Since version 2.
        case deliver, settled, work
        case giveBack = "give-back"
        // Since version 3.
        case handOver = "hand-over"
        // Since version 4.
        case successor
        // Since version 5.
        case recordedBatch = "recorded-batch"
        // Since version 6.
        case startBatch = "start-batch"
        // Since version 7.
        case outbox
    }

    package var line: [UInt8] { Line.bytes(of: encoded) }

    private var encoded: (MessageType, Line) {
        switch self {
        case .hello(let versions, let address):
            (.hello, versions.members.with([.address: .string(address)]))
        case .callback(let number, let run, let token, let outcome):
            (
                .callback,
                outcome.members(of: run).with([.number: .integer(number), .token: .string(token)])
            )
        case .ping(let number):
            Self.callback(number, RunID(""), token: "", CallbackOutcome(succeeded: false)).encoded
        case .deliver(let number, let delivery): (.deliver, Line(delivery.value, number: number))
        case .settled(let run, let outcome): (.settled, outcome.members(of: run))
        case .work(let number, let report): (.work, Line(report, number: number))
        case .outbox(let results): (.outbox, results.members)
        case .giveBack(let run): (.giveBack, [.run: .string(run.text)])
        case .handOver(let run): (.handOver, [.run: .string(run.text)])
        case .successor(let run, let time):
            (.successor, [.run: .string(run.text), .until: .integer(time.unixMilliseconds)])
        case .hold(let path): (.hold, [.path: .string(path)])
        case .trust(nil): (.distrust, [:])
        case .trust(let trust?): (.trust, trust.members)
        case .start(let order):
            (.start, Line(order.secrets.added(to: [:])).with([.order: order.value]))
        case .startBatch(let batch): (.startBatch, Line(batch.value))
        case .recordedBatch(let runs): (.recordedBatch, [.runs: .of(runs.map(\.text))])
        case .kill(let order): (.kill, [.order: order.value])
        case .recorded(let run): (.recorded, [.run: .string(run.text)])
        case .prune(let policy): (.prune, [.policy: policy.value])
        case .stop(let grace): (.stop, [.grace: .integer(grace.milliseconds)])
        }
    }

    /// Decodes a request; `nil` if it is not valid in this protocol version.
    package init?(line bytes: [UInt8]) {
        guard let line = Line(bytes: bytes), let word = MessageType(rawValue: line.text(.word)),
            let request = Self.read(word, line)
        else { return nil }
        self = request
    }

    private static func read(_ word: MessageType, _ line: Line) -> Self? {
        switch word {
        case .hello: return .hello(ProtocolVersions(line), address: line.text(.address))
        case .hold: return line[.path]?.string.map { .hold(path: $0) }
        case .trust: return SessionTrust(line).map { .trust($0) }
        case .distrust: return .trust(nil)
        case .start:
            guard let document = line[.order] else { return nil }
            guard var order = RunOrder(document) else {
                // An invalid order becomes a batch that only names its run as unreadable.
                return Line(document).run.map { .startBatch(OrderBatch(unreadable: $0)) }
            }
            order.secrets = DecryptedSecrets(in: line.value)
            return .start(order)
        case .startBatch: return OrderBatch(line.value).map { .startBatch($0) }
        case .recordedBatch: return .recordedBatch(line.runs)
        case .kill: return line[.order].flatMap(KillOrder.init).map { .kill($0) }
        case .recorded: return line.run.map { .recorded($0) }
        case .callback:
            guard let number = line.number, let run = line.run, let token = line[.token]?.string,
                let succeeded = line[.succeeded]?.bool, let message = line[.message]?.string
            else { return nil }
            let outcome = CallbackOutcome(succeeded: succeeded, message: message)
            return run.text.isEmpty ? .ping(number) : .callback(number, run, token: token, outcome)
        case .prune: return line[.policy].flatMap(LogRetention.init).map { .prune($0) }
        case .stop: return line[.grace]?.integer.map { .stop(grace: .milliseconds($0)) }
        case .deliver: return MessageDelivery(line.value).map { .deliver(line.number ?? 0, $0) }
        case .settled:
            let succeeded = line[.succeeded] == true
            let outcome = CallbackOutcome(succeeded: succeeded, message: line.text(.message))
            return .settled(RunID(line.text(.run)), outcome)
        case .work: return .work(line.number ?? 0, line.value)
        case .successor:
            let time = Instant(unixMilliseconds: line[.until]?.integer ?? 0)
            return line.run.map { .successor(of: $0, at: time) }
        case .handOver: return line.run.map { .handOver($0) }
        case .outbox: return .outbox(OutboxMessage(line))
        case .giveBack: return .giveBack(RunID(line.text(.run)))
        }
    }
}

extension RunnerEvent {
    private enum MessageType: String {
        case hello, rule, known, report, ready, callback, tried, worked, messages, stopped
        case unreadable, outbox
        case slowCalls = "slow-calls"
        case reportBatch = "report-batch"
        case hostError = "host-error"
    }

    package var line: [UInt8] { Line.bytes(of: encoded) }

    private var encoded: (MessageType, Line) {
        switch self {
        case .hello(let versions): (.hello, versions.members)
        case .rule(let path): (.rule, [.path: .string(path)])
        case .known(let order): (.known, [.order: order.value])
        case .report(let report): (.report, [.report: report.value])
        case .reportBatch(let reports, _): (.reportBatch, [.table: RunReport.table(of: reports)])
        case .unreadable(let runs): (.unreadable, [.runs: .of(runs.map(\.text))])
        case .ready: (.ready, [:])
        case .callback(let number, let isKnown):
            (.callback, [.number: .integer(number), .known: .bool(isKnown)])
        case .tried(let number, let attempt): (.tried, Line(attempt.value, number: number))
        case .worked(let number, let response): (.worked, Line(response, number: number))
        case .messages(let order): (.messages, order.members)
        case .slowCalls(let runs): (.slowCalls, [.runs: .of(runs.map(\.text))])
        case .hostError(let error): (.hostError, error.map { [.message: .string($0)] } ?? [:])
        case .outbox(let rows): (.outbox, rows.members)
        case .stopped: (.stopped, [:])
        }
    }

    /// Decodes an event; `nil` if it is not valid in this protocol version.
    package init?(line bytes: [UInt8]) {
        guard let line = Line(bytes: bytes), let word = MessageType(rawValue: line.text(.word)),
            let event = Self.read(word, line)
        else { return nil }
        self = event
    }

    private static func read(_ word: MessageType, _ line: Line) -> Self? {
        switch word {
        case .hello: return .hello(ProtocolVersions(line))
        case .rule: return .rule(path: line.text(.path))
        case .known: return line[.order].flatMap(RunOrder.init).map { .known($0) }
        case .report:
            guard let document = line[.report] else { return nil }
            if let report = RunReport(document) { return .report(report) }
            return Line(document).run.map { .unreadable([$0]) }
        case .reportBatch:
            let (reports, unreadable) = RunReport.all(in: line[.table] ?? .null)
            if reports.isEmpty, unreadable.isEmpty { return nil }
            return .reportBatch(reports, unreadable: unreadable)
        case .unreadable: return .unreadable(line.runs)
        case .ready: return .ready
        case .callback:
            guard let number = line.number, let isKnown = line[.known]?.bool else { return nil }
            return .callback(number, isKnown: isKnown)
        case .tried: return .tried(line.number ?? 0, Attempt(line.value))
        case .worked: return .worked(line.number ?? 0, line.value)
        case .messages: return .messages(MessageOrder(line))
        case .slowCalls: return .slowCalls(line.runs)
        case .hostError: return .hostError(line[.message]?.string)
        case .outbox: return .outbox(OutboxMessage(line))
        case .stopped: return .stopped
        }
    }
}

extension ProtocolVersions {
    /// The fields of `hello`; release 0.1.0 reads only `version`, which must equal its own.
    fileprivate var members: Line { [.version: .integer(oldest), .newest: .integer(newest)] }

    fileprivate init(_ hello: Line) {
        self.init(oldest: hello[.version]?.integer ?? 0, newest: hello[.newest]?.integer)
    }
}

extension SessionTrust {
    fileprivate var members: Line {
        [
            .session: .integer(session.rawValue), .grace: .integer(grace.milliseconds),
            // `until` is sent in nanoseconds since boot.
            .until: .integer(Int64(until.sinceBoot.attoseconds / 1_000_000_000)),
        ]
    }

    fileprivate init?(_ line: Line) {
        guard let session = line[.session]?.integer, let until = line[.until]?.integer,
            let grace = line[.grace]?.integer
        else { return nil }
        self.init(
            session: SessionID(session),
            until: MonotonicInstant(sinceBoot: .nanoseconds(until)),
            grace: .milliseconds(grace)
        )
    }
}

extension CallbackOutcome {
    fileprivate func members(of run: RunID) -> Line {
        [.run: .string(run.text), .succeeded: .bool(succeeded), .message: .string(message)]
    }
}

extension MessageOrder {
    fileprivate var members: Line {
        [
            .run: .string(run.text), .values: .object(values.mapValues(Value.string)),
            .table: .array(table.map { .of($0) }),
        ]
    }

    fileprivate init(_ line: Line) {
        self.init(
            run: RunID(line.text(.run)),
            values: line[.values]?.object?.compactMapValues(\.string) ?? [:],
            table: (line[.table]?.array ?? []).map { $0.array?.compactMap(\.string) ?? [] }
        )
    }
}

extension OutboxMessage {
    fileprivate var members: Line {
        [.run: .string(run.text), .number: .integer(number), .table: items]
    }

    fileprivate init(_ line: Line) {
        self.init(run: RunID(line.text(.run)), number: line.number ?? 0, items: line[.table] ?? [])
    }
}

extension LogRetention {
    private enum Key: String { case age, runs, bytes, at }

    fileprivate var value: Value {
        let members: KeyedMapping<Key> = [
            .age: .integer(age.milliseconds), .runs: .integer(Int64(runsPerJob)),
            .bytes: .integer(totalBytes), .at: .integer(now.unixMilliseconds),
        ]
        return members.value
    }

    fileprivate init?(_ value: Value) {
        let members = KeyedMapping<Key>(value)
        guard let age = members[.age]?.integer, let runs = members[.runs]?.integer,
            let bytes = members[.bytes]?.integer, let moment = members[.at]?.integer
        else { return nil }
        self.init(
            age: .milliseconds(age),
            runsPerJob: Int(runs),
            totalBytes: bytes,
            now: Instant(unixMilliseconds: moment)
        )
    }
}
