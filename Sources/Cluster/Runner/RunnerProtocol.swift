// What a node and its runner say to one another: one JSON document a line.

internal import Documents
internal import LockLease
package import LogSink
package import Messages
package import Vocabulary

/// From the node to its runner.
package enum RunnerRequest: Equatable, Sendable {
    /// The first word; the answer is what the runner knows, up to ``RunnerEvent/ready``.
    case hello(ProtocolVersions, address: String)
    /// Keep this file locked for as long as there are runs: the session must not pass for dead
    /// while its node starts again.
    case hold(path: String)
    /// Whose runs may start and go on; `nil`: nobody's, end them.
    case rely(SessionTrust?)
    case start(RunOrder)
    case kill(KillOrder)
    /// The store has the run's end: forget it.
    case recorded(RunID)
    /// The end of a run's asynchronous work, by whoever knows its token.
    ///
    /// The answer is ``RunnerEvent/callback(_:isKnown:)`` with the same number.
    case callback(Int64, RunID, token: String, CallbackOutcome)
    /// One try; the answer is ``RunnerEvent/tried(_:_:)`` with the same number.
    case deliver(Int64, Delivery)
    /// What has become of the messages of a run.
    case settled(RunID, CallbackOutcome)
    /// A worker's report; the answer is ``RunnerEvent/worked(_:_:)`` with the same number.
    case work(Int64, Value)
    /// No worker has taken the run.
    case giveBack(RunID)
    /// Stop watching the Pod of this run; since version 3.
    case handOver(RunID)
    /// ``RunOrder/successorAt`` has changed; since version 4.
    case successor(of: RunID, at: Instant)
    case prune(LogRetention)
    /// End all runs, after at most `grace`, answer ``RunnerEvent/stopped``, and exit.
    case stop(grace: Duration)
}

/// From a runner to its node.
package enum RunnerEvent: Equatable, Sendable {
    /// The first word.
    case hello(ProtocolVersions)
    /// The file that it takes the host's rule from; since version 3.
    case rule(path: String)
    /// A run that is under way, or whose report follows.
    case known(RunOrder)
    /// Comes again on every connection until it is ``RunnerRequest/recorded(_:)``.
    case report(RunReport)
    /// Everything that was known at the greeting has been told.
    case ready
    /// Whether a callback's token belongs to a run that waits for it.
    case callback(Int64, isKnown: Bool)
    case tried(Int64, Attempt)
    case worked(Int64, Value)
    /// Comes again on every connection until it is ``RunnerRequest/settled(_:_:)``.
    case messages(MessageOrder)
    case stopped
}

/// The versions of these words that this release speaks.
///
/// A node that is updated finds the runner of its former release, with tasks under way: version 1,
/// that of release 0.1.0, stays among them. What a later version adds is said only where both sides
/// speak it. Version 2 adds inputs, results, approvals, the state `skipped`, messages
/// and workers. Version 3 adds `{{json.NAME}}` in templates, scripts and files, and the
/// values of a tenant's secrets. Version 4 lets tasks go on through an outage of the store,
/// and adds their local time.
package let runnerProtocolVersions = ProtocolVersions(1...4)

/// What a line has: its word, and what goes with that.
private typealias Line = KeyedMapping<LineKey>

private enum LineKey: String {
    case word, version, newest, address, path, session, until, grace, order, report, policy
    case number, run, token, succeeded, message, known, values, table
}

extension Line {
    private static let byteLimit = 8 << 20

    fileprivate init?(bytes: [UInt8]) {
        guard let value = JSON.parseIfValid(bytes, limit: Self.byteLimit) else { return nil }
        self.init(value)
    }

    fileprivate func bytes(saying word: String) -> [UInt8] {
        var line = self
        line[.word] = .string(word)
        return JSON.bytes(line.value)
    }

    /// The members of `document`, with the `number` that ties an answer to its request.
    fileprivate init(_ document: Vocabulary.Value, number: Int64) {
        self.init(document)
        self[.number] = .integer(number)
    }

    fileprivate var number: Int64? { self[.number]?.integer }
    fileprivate var run: RunID? { self[.run]?.string.map { RunID($0) } }
}

extension RunnerRequest {
    private enum Word: String {
        case hello, hold, trust, distrust, start, kill, recorded, callback, prune, stop
        // Since version 2.
        case deliver, settled, work
        case giveBack = "give-back"
        // Since version 3.
        case handOver = "hand-over"
        // Since version 4.
        case successor
    }

    package var line: [UInt8] {
        let (word, members) = said
        return members.bytes(saying: word.rawValue)
    }

    private var said: (Word, Line) {
        switch self {
        case .hello(let spoken, let address):
            (.hello, spoken.members.with([.address: .string(address)]))
        case .callback(let number, let run, let token, let outcome):
            (
                .callback,
                outcome.members(of: run).with([.number: .integer(number), .token: .string(token)])
            )
        case .deliver(let number, let delivery): (.deliver, Line(delivery.value, number: number))
        case .settled(let run, let outcome): (.settled, outcome.members(of: run))
        case .work(let number, let report): (.work, Line(report, number: number))
        case .giveBack(let run): (.giveBack, [.run: .string(run.text)])
        case .handOver(let run): (.handOver, [.run: .string(run.text)])
        case .successor(let run, let time):
            (.successor, [.run: .string(run.text), .until: .integer(time.unixMilliseconds)])
        case .hold(let path): (.hold, [.path: .string(path)])
        case .rely(nil): (.distrust, [:])
        case .rely(let trust?): (.trust, trust.members)
        case .start(let order):
            (.start, Line(order.secrets.added(to: [:])).with([.order: order.value]))
        case .kill(let order): (.kill, [.order: order.value])
        case .recorded(let run): (.recorded, [.run: .string(run.text)])
        case .prune(let policy): (.prune, [.policy: policy.value])
        case .stop(let grace): (.stop, [.grace: .integer(grace.milliseconds)])
        }
    }

    /// `nil`: not a word of this version.
    package init?(line bytes: [UInt8]) {
        guard let line = Line(bytes: bytes), let word = Word(rawValue: line.text(.word)),
            let request = Self.read(word, line)
        else { return nil }
        self = request
    }

    private static func read(_ word: Word, _ line: Line) -> Self? {
        switch word {
        case .hello: return .hello(ProtocolVersions(line), address: line.text(.address))
        case .hold: return line[.path]?.string.map { .hold(path: $0) }
        case .trust: return SessionTrust(line).map { .rely($0) }
        case .distrust: return .rely(nil)
        case .start:
            guard var order = line[.order].flatMap(RunOrder.init) else { return nil }
            order.secrets = OpenedSecrets(in: line.value)
            return .start(order)
        case .kill: return line[.order].flatMap(KillOrder.init).map { .kill($0) }
        case .recorded: return line.run.map { .recorded($0) }
        case .callback:
            guard let number = line.number, let run = line.run, let token = line[.token]?.string,
                let succeeded = line[.succeeded]?.bool, let message = line[.message]?.string
            else { return nil }
            let outcome = CallbackOutcome(succeeded: succeeded, message: message)
            return .callback(number, run, token: token, outcome)
        case .prune: return line[.policy].flatMap(LogRetention.init).map { .prune($0) }
        case .stop: return line[.grace]?.integer.map { .stop(grace: .milliseconds($0)) }
        case .deliver: return Delivery(line.value).map { .deliver(line.number ?? 0, $0) }
        case .settled:
            return .settled(
                RunID(line.text(.run)),
                CallbackOutcome(succeeded: line[.succeeded] == true, message: line.text(.message))
            )
        case .work: return .work(line.number ?? 0, line.value)
        case .successor:
            let time = Instant(unixMilliseconds: line[.until]?.integer ?? 0)
            return line.run.map { .successor(of: $0, at: time) }
        case .handOver: return line.run.map { .handOver($0) }
        case .giveBack: return .giveBack(RunID(line.text(.run)))
        }
    }
}

extension RunnerEvent {
    private enum Word: String {
        case hello, rule, known, report, ready, callback, tried, worked, messages, stopped
    }

    package var line: [UInt8] {
        let (word, members) = said
        return members.bytes(saying: word.rawValue)
    }

    private var said: (Word, Line) {
        switch self {
        case .hello(let spoken): (.hello, spoken.members)
        case .rule(let path): (.rule, [.path: .string(path)])
        case .known(let order): (.known, [.order: order.value])
        case .report(let report): (.report, [.report: report.value])
        case .ready: (.ready, [:])
        case .callback(let number, let isKnown):
            (.callback, [.number: .integer(number), .known: .bool(isKnown)])
        case .tried(let number, let attempt): (.tried, Line(attempt.value, number: number))
        case .worked(let number, let answer): (.worked, Line(answer, number: number))
        case .messages(let order): (.messages, order.members)
        case .stopped: (.stopped, [:])
        }
    }

    /// `nil`: not a word of this version.
    package init?(line bytes: [UInt8]) {
        guard let line = Line(bytes: bytes), let word = Word(rawValue: line.text(.word)),
            let news = Self.read(word, line)
        else { return nil }
        self = news
    }

    private static func read(_ word: Word, _ line: Line) -> Self? {
        switch word {
        case .hello: return .hello(ProtocolVersions(line))
        case .rule: return .rule(path: line.text(.path))
        case .known: return line[.order].flatMap(RunOrder.init).map { .known($0) }
        case .report: return line[.report].flatMap(RunReport.init).map { .report($0) }
        case .ready: return .ready
        case .callback:
            guard let number = line.number, let isKnown = line[.known]?.bool else { return nil }
            return .callback(number, isKnown: isKnown)
        case .tried: return .tried(line.number ?? 0, Attempt(line.value))
        case .worked: return .worked(line.number ?? 0, line.value)
        case .messages: return .messages(MessageOrder(line))
        case .stopped: return .stopped
        }
    }
}

extension ProtocolVersions {
    /// Release 0.1.0 looks at `version` alone, and wants it to be its own.
    fileprivate var members: Line { [.version: .integer(oldest), .newest: .integer(newest)] }

    fileprivate init(_ hello: Line) {
        self.init(oldest: hello[.version]?.integer ?? 0, newest: hello[.newest]?.integer)
    }
}

extension SessionTrust {
    fileprivate var members: Line {
        [
            .session: .integer(session.rawValue), .until: .integer(until.sinceBoot.nanosecondCount),
            .grace: .integer(grace.milliseconds),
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

extension Duration {
    fileprivate var nanosecondCount: Int64 {
        let (seconds, attoseconds) = components
        return seconds * 1_000_000_000 + attoseconds / 1_000_000_000
    }
}
