// The JSON encoding of a node's orders to start or kill a run, and of the runner's outcome reports.
//
// An order carries the grant, which is the store's permission to start the run.

internal import Documents
internal import LockLease
internal import Vocabulary

extension RunOrder {
    private enum Key: String {
        case digest, tenant, name, body, node, session
    }

    enum Column: Int, RunKeyColumn {
        case run, job, instant, shard, shards, attempt, cause, detail, fence, inputs, first
        case waitStart, pod, successor, local, zone
        /// The position of the order's ``SharedFields`` in its batch.
        case definition

        static let names = allCases.map { $0 == .waitStart ? "wait_start" : "\($0)" }
    }

    /// The decoded fields that the orders of one job have in common.
    struct SharedFields {
        fileprivate let digest: Digest
        fileprivate let name: ObjectKey
        fileprivate let spec: SharedSpec
        fileprivate let node: NodeName
        fileprivate let session: SessionID

        /// Returns `nil` if the job is not one that this release can execute.
        init?(_ value: Value) {
            let members = KeyedMapping<Key>(value)
            guard let digest = Digest(members.text(.digest)),
                let tenant = members[.tenant]?.string, let name = members[.name]?.string,
                let body = members[.body]?.string,
                let decoded = SpecCache.shared.decode(body, digest),
                let node = members[.node]?.string, let session = members[.session]?.integer
            else { return nil }
            self.digest = digest
            self.name = ObjectKey(tenant: tenant, kind: .job, name: name)
            spec = decoded
            self.node = NodeName(node)
            self.session = SessionID(session)
        }
    }

    var value: Value { row.object.with(sharedValue.object ?? [:]) }

    /// The job's spec as JSON, which is encoded only if no stored or cached text is at hand.
    var specText: String {
        body.bytes.map { String(decoding: $0, as: UTF8.self) }
            ?? shared.text ?? SpecCache.shared.text(of: shared, grant.digest)
    }

    /// The encoding of ``SharedFields``.
    var sharedValue: Value {
        let members: KeyedMapping<Key> = [
            .digest: .string(grant.digest.description), .body: .string(specText),
            .tenant: .string(name.tenant), .name: .string(name.name),
            .node: .string(node.text), .session: .integer(session.rawValue),
        ]
        return members.value
    }

    /// The fields that differ from run to run.
    var row: FieldRow<Column> {
        var members: FieldRow<Column> = grant.key.row()
        members[.run] = .string(grant.run.text)
        members[.cause] = .string(grant.cause.word)
        members[.detail] = .string(grant.cause.detail)
        members[.fence] = .integer(grant.fence.rawValue)
        if !grant.inputs.isEmpty {
            members[.inputs] = .object(grant.inputs.mapValues { .string($0) })
        }
        members[.first] = grant.firstJob.map { .string($0.text) }
        members[.waitStart] = grant.waitStart.map { .integer($0.unixMilliseconds) }
        members[.pod] = adoptedPod.map(Value.string)
        if successorAt != .epoch { members[.successor] = .integer(successorAt.unixMilliseconds) }
        members[.local] = localTime.map { .string($0.rfc3339) }
        members[.zone] = localTime.map { .string($0.zone) }
        return members
    }

    /// Decodes an order; `nil` if it is not one that this release can execute.
    init?(_ value: Value) {
        guard let shared = SharedFields(value) else { return nil }
        self.init(FieldRow(value), sharing: shared)
    }

    init?(_ members: FieldRow<Column>, sharing shared: SharedFields) {
        guard let run = members[.run]?.string, let key = RunKey(members),
            let cause = Cause(word: members.text(.cause), detail: members.text(.detail)),
            let fence = members[.fence]?.integer
        else { return nil }
        self.init(
            grant: Grant(
                run: RunID(run),
                key: key,
                cause: cause,
                fence: FencingToken(fence),
                digest: shared.digest
            ),
            name: shared.name,
            sharing: shared.spec,
            node: shared.node,
            session: shared.session
        )
        successorAt = Instant(unixMilliseconds: members[.successor]?.integer ?? 0)
        localTime = members[.local]?.string.map {
            LocalTime(rfc3339: $0, zone: members.text(.zone))
        }
        adoptedPod = members[.pod]?.string
        grant.firstJob = members[.first]?.string.map { UID($0) }
        grant.waitStart = members[.waitStart]?.integer.map { Instant(unixMilliseconds: $0) }
        grant.inputs = members[.inputs]?.object?.compactMapValues(\.string) ?? [:]
        grant.freeAttempts = grant.inputs[InputName.freeAttempts].flatMap { Int($0) } ?? 0
    }
}

extension RunReport {
    enum Column: Int, RunKeyColumn {
        case run, job, instant, shard, shards, attempt, fence, state, exit, reason, coded, doubt
        case results, dropped, retry, retryAfter, silent, noPod

        static let names = allCases.map {
            $0 == .retryAfter ? "retry_after" : $0 == .noPod ? "no_pod" : "\($0)"
        }
    }

    var value: Value { row.object }

    var row: FieldRow<Column> {
        var members: FieldRow<Column> = key.row()
        members[.run] = .string(run.text)
        members[.fence] = .integer(fence.rawValue)
        members[.state] = .string(state.rawValue)
        members[.exit] = exit.map { .string($0.description) }
        if !results.isEmpty { members[.results] = .object(results.mapValues { .string($0) }) }
        if !dropped.isEmpty {
            members[.dropped] = .object(dropped.mapValues { .string($0.rawValue) })
        }
        members[.reason] = .string(reason)
        members[.coded] = ending.details?.reason.asValue
        members[.doubt] = ending.details?.unconfirmedEnd.map { .string($0.rawValue) }
        if isSilent { members[.silent] = true }
        if hasNoPod { members[.noPod] = true }
        switch retry {
        case .never: members[.retry] = -1  // A negative delay means no retry.
        case .after(let delay): members[.retry] = .integer(delay.milliseconds)
        case .notBefore(let delay): members[.retryAfter] = .integer(delay.milliseconds)
        case nil: break
        }
        return members
    }

    init?(_ value: Value) { self.init(row: FieldRow(value)) }

    /// Encodes one or more reports of different runs.
    static func table(of reports: [Self]) -> Value { FieldRow.table(of: reports.map(\.row)) }

    /// Decodes a ``table(of:)``, and names the runs whose reports this release cannot read.
    static func all(in table: Value) -> (reports: [Self], unreadable: [RunID]) {
        var reports: [Self] = []
        var unreadable: [RunID] = []
        for row in FieldRow<Column>.rows(in: table) {
            if let report = Self(row: row) {
                reports.append(report)
            } else {
                unreadable.append(RunID(row.text(.run)))
            }
        }
        return (reports, unreadable)
    }

    private init?(row members: FieldRow<Column>) {
        guard let run = members[.run]?.string, let key = RunKey(members),
            let fence = members[.fence]?.integer,
            let state = members[.state]?.string.flatMap(RunState.init(rawValue:)), !state.isOpen
        else { return nil }
        let unconfirmed = members[.doubt]?.string.map {
            UnconfirmedEnd(rawValue: $0) ?? .nodeSilent  // An unknown kind is still unconfirmed.
        }
        let ending = members[.coded].flatMap(Reason.init(decoding:)).map {
            RunEnding($0, unconfirmedEnd: unconfirmed)
        }
        self.init(
            run: RunID(run),
            key: key,
            fence: FencingToken(fence),
            state: state,
            exit: members[.exit]?.string.flatMap(ExitStatus.init),
            ending: ending ?? RunEnding(legacyText: members.text(.reason))
        )
        isSilent = members[.silent] == true
        hasNoPod = members[.noPod] == true
        retry =
            members[.retry]?.integer.map { RetryAdvice(delay: .milliseconds($0)) }
            ?? members[.retryAfter]?.integer.map { .notBefore(.milliseconds($0)) }
        results = members[.results]?.object?.compactMapValues(\.string) ?? [:]
        dropped =
            members[.dropped]?.object?.compactMapValues { $0.string.flatMap(ResultLoss.init) }
            ?? [:]
    }
}

/// The columns that orders and reports have for the run's key.
protocol RunKeyColumn: RowColumn {
    static var job: Self { get }
    static var instant: Self { get }
    static var shard: Self { get }
    static var shards: Self { get }
    static var attempt: Self { get }
}

extension RunKey {
    /// Returns a row that has only the key's fields.
    fileprivate func row<Column: RunKeyColumn>() -> FieldRow<Column> {
        var members = FieldRow<Column>()
        members[.job] = .string(job.text)
        members[.instant] = .integer(scheduledTime.unixMilliseconds)
        members[.shard] = .of(shard.index)
        members[.shards] = .of(shard.count)
        members[.attempt] = .of(attempt)
        return members
    }

    fileprivate init?<Column: RunKeyColumn>(_ members: FieldRow<Column>) {
        guard let job = members[.job]?.string, let instant = members[.instant]?.integer,
            let index = members[.shard]?.integer, let count = members[.shards]?.integer,
            count >= 1, index >= 1, index <= count, let attempt = members[.attempt]?.integer
        else { return nil }
        self.init(
            job: UID(job),
            scheduledTime: Instant(unixMilliseconds: instant),
            shard: Shard(index: Int(index), of: Int(count)),
            attempt: Int(attempt)
        )
    }
}

extension ExitStatus {
    /// Parses the format of ``description``.
    fileprivate init?(_ text: String) {
        guard let space = text.utf8.firstIndex(of: UInt8(ascii: " ")),
            let number = Int32(text[text.utf8.index(after: space)...])
        else { return nil }
        switch String(text[..<space]) {
        case "exit": self = .code(number)
        case "signal": self = .signal(number)
        case "HTTP": self = .httpStatus(Int(number))
        default: return nil
        }
    }
}

extension KillOrder {
    private enum Key: String {
        case run, author, at, grace
    }

    var value: Value {
        var members: KeyedMapping<Key> = [
            .run: .string(run.text), .author: .string(author),
            .at: .integer(requestedAt.unixMilliseconds),
        ]
        members[.grace] = grace.map { .integer($0.milliseconds) }
        return members.value
    }

    init?(_ value: Value) {
        let members = KeyedMapping<Key>(value)
        guard let run = members[.run]?.string, let author = members[.author]?.string,
            let moment = members[.at]?.integer
        else { return nil }
        self.init(
            run: RunID(run),
            author: author,
            grace: members[.grace]?.integer.map { .milliseconds($0) },
            requestedAt: Instant(unixMilliseconds: moment)
        )
    }
}
