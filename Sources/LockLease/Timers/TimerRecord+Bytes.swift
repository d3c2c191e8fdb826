// The binary encoding of a timer; its job and key are stored separately.

package import Vocabulary

extension TimerState {
    /// The number that stores use for this state; it must never change.
    package var code: Int64 {
        switch self {
        case .waiting: 0
        case .running: 1
        case .done: 2
        case .cancelled: 3
        case .expired: 4
        case .failed: 5
        }
    }

    package init?(code: Int64) {
        guard let state = Self.allCases.first(where: { $0.code == code }) else { return nil }
        self = state
    }
}

extension TimerRecord: StoreEncodable {
    /// Encodes the timer; each optional trailing field is written if it or a later one is needed.
    package func write(to writer: inout ByteWriter) {
        writer.put(state.code)
        writer.put(at)
        writer.put(plan)
        for number in [round, started, returned, retries, losses] { writer.put(Int64(number)) }
        writer.put(each: attempts) { $0.put($1) }
        writer.put(next) { $0.put($1) }
        writer.put(firstDueTime) { $0.put($1) }
        writer.put(isStopped)
        writer.put(mayHaveRun)
        writer.put(requestToken)
        writer.put(UInt64(epoch))
        let writesGroups = chainTime != nil || group != nil || next?.data.group != nil
        let writesOutboxFlag = writesGroups || isCancelledByOutbox
        let writesBuilds =
            writesOutboxFlag || refusal != nil || plan.build > 0 || (next?.build ?? 0) > 0
        let writesGrace = writesBuilds || attempts.contains { $0.outageGrace > .zero }
        let writesEndingDetails = writesGrace || attempts.contains { $0.ending.details != nil }
        let writesTraceContexts =
            writesEndingDetails || plan.traceContext != nil || next?.traceContext != nil
        if writesTraceContexts || !earlierRequestTokens.isEmpty {
            writer.put(each: earlierRequestTokens) { $0.put($1) }
        }
        if writesTraceContexts {
            writer.put(link: plan.traceContext)
            writer.put(link: next?.traceContext)
        }
        if writesEndingDetails { for attempt in attempts { writer.put(factsOf: attempt.ending) } }
        if writesGrace { for attempt in attempts { writer.put(attempt.outageGrace) } }
        if writesBuilds {
            for build in [plan.build, next?.build ?? 0] { writer.put(Int64(build)) }
            writer.put(buildFallback.rawValue)
        }
        // An empty text means that there is no refusal, since a real one always has a reason.
        if let refusal { writer.put(refusal) } else if writesOutboxFlag { writer.put("") }
        if writesOutboxFlag { writer.put(isCancelledByOutbox) }
        guard writesGroups else { return }
        writer.put(keepsTurn)
        for plan in [plan, next] {
            writer.put(plan?.data.group) { $0.put($1.text) }
            writer.put(plan?.sequence ?? 0)
        }
        if let chainTime { writer.put(chainTime) }
    }

    package init(_ id: TimerID, _ bytes: [UInt8]) throws(UnreadableValue) {
        var reader = ByteReader(bytes)
        guard let state = TimerState(code: try reader.number()) else { throw UnreadableValue() }
        let at = try reader.instant()
        self.init(id, try reader.timerPlan(), at: at)
        self.state = state
        self.at = at
        round = Int(try reader.number())
        started = Int(try reader.number())
        returned = Int(try reader.number())
        retries = Int(try reader.number())
        losses = Int(try reader.number())
        attempts = try reader.list { try $0.timerAttempt() }
        next = try reader.optional { try $0.timerPlan() }
        firstDueTime = try reader.optional { try $0.instant() }
        isStopped = try reader.flag()
        mayHaveRun = try reader.flag()
        requestToken = try reader.unsigned()
        epoch = UInt32(clamping: try reader.unsigned())
        if !reader.isAtEnd {
            earlierRequestTokens = try reader.list { try $0.unsigned() }
        }
        if !reader.isAtEnd {
            plan.traceContext = try reader.link()
            let nextLink = try reader.link()
            next?.traceContext = nextLink
        }
        for index in attempts.indices where !reader.isAtEnd {
            attempts[index].ending = try reader.ending(withText: attempts[index].ending.text)
        }
        for index in attempts.indices where !reader.isAtEnd {
            attempts[index].outageGrace = try reader.duration()
        }
        if !reader.isAtEnd {
            plan.build = Int(try reader.number())
            let nextBuild = Int(try reader.number())
            next?.build = nextBuild
        }
        if !reader.isAtEnd { buildFallback = try reader.choice() }
        if !reader.isAtEnd { plan.data.refusal = try reader.refusedDelivery() }
        if !reader.isAtEnd { isCancelledByOutbox = try reader.flag() }
        if !reader.isAtEnd {
            keepsTurn = try reader.flag()
            (plan.data.group, plan.sequence) = try reader.placeInGroup()
            let (group, sequence) = try reader.placeInGroup()
            next?.data.group = group
            next?.sequence = sequence
        }
        if !reader.isAtEnd { chainTime = try reader.instant() }
        guard started >= 0, state != .running || run?.state == .open else {
            throw UnreadableValue()
        }
    }
}

extension ByteWriter {
    fileprivate mutating func put(_ refusal: RefusedHookDelivery) {
        put(refusal.reason.text)
        put(factsOf: RunEnding(refusal.reason))
        put(named: refusal.headers) { $0.put($1) }
        put(refusal.binaryBody)
        put(refusal.successor) { $0.put($1.text) }
        put(refusal.mayBeRepeat)
    }

    fileprivate mutating func put(link: TraceContext?) {
        put(link) { writer, link in
            for number in [link.trace.high, link.trace.low, link.span] { writer.put(number) }
        }
    }

    fileprivate mutating func put(_ plan: TimerPlan) {
        put(plan.due)
        put(plan.latest) { $0.put($1) }
        put(plan.data.payload)
        put(named: plan.data.parameters) { $0.put($1) }
    }

    fileprivate mutating func put(_ attempt: TimerAttempt) {
        put(attempt.run.text)
        put(job: attempt.job)
        put(Int64(attempt.number))
        put(attempt.due)
        put(attempt.fence.rawValue)
        put(attempt.revision)
        put(attempt.node.text)
        put(attempt.session.rawValue)
        put(attempt.state.rawValue)
        put(attempt.claimedAt)
        put(attempt.finishedAt) { $0.put($1) }
        put(attempt.exit) { $0.put($1) }
        put(attempt.ending.text)
        put(attempt.kill) { $0.put($1) }
        // One list holds an open attempt's ledger keys, or a closed one's results, which earlier
        // releases keep without reading them. An empty entry marks the results as incomplete.
        var results = attempt.results.map { "\($0)=\($1)" }.sorted()
        if attempt.hasIncompleteResults { results.append("") }
        put(each: attempt.state.isOpen ? attempt.ledgerKeys : results) { $0.put($1) }
    }
}

extension ByteReader {
    fileprivate mutating func refusedDelivery() throws(UnreadableValue) -> RefusedHookDelivery? {
        let sentence = try text()
        guard !sentence.isEmpty else { return nil }
        var refusal = RefusedHookDelivery(
            try ending(withText: sentence).reason ?? .relaying(sentence)
        )
        refusal.headers = try namedTexts()
        refusal.binaryBody = try data()
        refusal.successor = try optional { TimerKey(try $0.text()) }
        refusal.mayBeRepeat = try flag()
        return refusal
    }

    fileprivate mutating func placeInGroup() throws(UnreadableValue) -> (TimerKey?, Int64) {
        try (optional { TimerKey(try $0.text()) }, number())
    }

    fileprivate mutating func link() throws(UnreadableValue) -> TraceContext? {
        guard try flag() else { return nil }
        return try TraceContext(trace: Digest(high: unsigned(), low: unsigned()), span: unsigned())
    }

    fileprivate mutating func timerPlan() throws(UnreadableValue) -> TimerPlan {
        TimerPlan(
            due: try instant(),
            latest: try optional { try $0.instant() },
            data: TimerData(payload: try text(), parameters: try namedTexts())
        )
    }

    fileprivate mutating func timerAttempt() throws(UnreadableValue) -> TimerAttempt {
        let run = RunID(try text())
        var attempt = TimerAttempt(run: run, of: try jobName())
        attempt.number = Int(try number())
        attempt.due = try instant()
        attempt.fence = FencingToken(try number())
        attempt.revision = try revision()
        attempt.node = NodeName(try text())
        attempt.session = SessionID(try number())
        attempt.state = try choice()
        attempt.claimedAt = try instant()
        attempt.finishedAt = try optional { try $0.instant() }
        attempt.exit = try optional { try $0.exit() }
        attempt.ending = RunEnding(legacyText: try text())
        attempt.kill = try optional { try $0.killOrder(of: run) }
        guard !attempt.state.isOpen else {
            attempt.ledgerKeys = try texts()
            return attempt
        }
        for entry in try texts().map(\.utf8) {
            guard let sign = entry.firstIndex(of: UInt8(ascii: "=")) else {
                attempt.hasIncompleteResults = true
                continue
            }
            attempt.results[String(decoding: entry[..<sign], as: UTF8.self)] =
                String(decoding: entry[sign...].dropFirst(), as: UTF8.self)
        }
        return attempt
    }
}
