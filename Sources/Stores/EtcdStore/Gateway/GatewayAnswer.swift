// etcd's responses, parsed from the gateway's JSON.

internal import LockLease

/// The header of every etcd response.
struct AnswerHeader: Equatable, Sendable {
    var cluster: UInt64 = 0
    /// The newest revision of the whole key space; `nil` if it would be only one member's local
    /// view.
    var revision: Int64? = 0
}

/// One key with its value and metadata.
struct KeyEntry: Equatable, Sendable {
    var key = EtcdKey([])
    var value: [UInt8] = []
    var created: Int64 = 0
    var modified: Int64 = 0
    /// The number of writes since the key was created.
    var version: Int64 = 0
    var lease: Int64 = 0
}

/// The result of a range read.
struct RangeAnswer: Equatable, Sendable {
    var entries: [KeyEntry] = []
    /// Whether `limit` cut something off.
    var hasMore = false
    /// How many keys there are, whatever the limit.
    var count: Int64 = 0
}

/// The result of one operation in a transaction.
enum OperationAnswer: Equatable, Sendable {
    case put
    case deleted(Int64)
    case range(RangeAnswer)
    case nested(isSuccess: Bool, [OperationAnswer])
}

/// The result of a transaction.
struct TransactionAnswer: Equatable, Sendable {
    var header = AnswerHeader()
    var isSuccess = false
    /// One result per operation of the branch taken, in order.
    var answers: [OperationAnswer] = []

    /// The results of the reads in the branch taken, in order.
    var ranges: [RangeAnswer] {
        answers.compactMap { answer in
            guard case .range(let range) = answer else { return nil }
            return range
        }
    }
}

/// One response in a watch stream.
struct WatchAnswer: Equatable, Sendable {
    var entries: [KeyEntry] = []
    /// The compaction revision if the requested history is gone; otherwise 0.
    var compactedAt: Int64 = 0
}

// Protobuf's JSON leaves out what is zero, false or empty: every member has that as its default.

extension GatewayScanner {
    mutating func header() throws(GatewayFault) -> AnswerHeader {
        var header = AnswerHeader()
        try object { scanner, name throws(GatewayFault) in
            switch name {
            case "cluster_id": header.cluster = try scanner.unsigned()
            case "revision": header.revision = try scanner.integer()
            case _: break
            }
        }
        return header
    }

    mutating func transactionAnswer() throws(GatewayFault) -> TransactionAnswer {
        var answer = TransactionAnswer()
        try object { scanner, name throws(GatewayFault) in
            switch name {
            // The headers of nested responses are empty; only the outer one counts.
            case "header": answer.header = try scanner.header()
            case "succeeded": answer.isSuccess = try scanner.flag()
            case "responses":
                try scanner.list { scanner throws(GatewayFault) in
                    if let step = try scanner.operationAnswer() { answer.answers.append(step) }
                }
            case _: break
            }
        }
        return answer
    }

    private mutating func operationAnswer() throws(GatewayFault) -> OperationAnswer? {
        var answer: OperationAnswer?
        try object { scanner, name throws(GatewayFault) in
            switch name {
            case "response_put": answer = .put
            case "response_delete_range": answer = .deleted(try scanner.deletedCount())
            case "response_range": answer = .range(try scanner.rangeAnswer().answer)
            case "response_txn":
                let nested = try scanner.transactionAnswer()
                answer = .nested(isSuccess: nested.isSuccess, nested.answers)
            case _: break
            }
        }
        return answer
    }

    private mutating func deletedCount() throws(GatewayFault) -> Int64 {
        var count: Int64 = 0
        try object { scanner, name throws(GatewayFault) in
            if name == "deleted" { count = try scanner.integer() }
        }
        return count
    }

    mutating func rangeAnswer() throws(GatewayFault) -> (header: AnswerHeader, answer: RangeAnswer)
    {
        var header = AnswerHeader()
        var answer = RangeAnswer()
        try object { scanner, name throws(GatewayFault) in
            switch name {
            case "header": header = try scanner.header()
            case "kvs":
                try scanner.list { scanner throws(GatewayFault) in
                    answer.entries.append(try scanner.entry())
                }
            case "more": answer.hasMore = try scanner.flag()
            case "count": answer.count = try scanner.integer()
            case _: break
            }
        }
        return (header, answer)
    }

    mutating func watchAnswer() throws(GatewayFault) -> WatchAnswer {
        var answer = WatchAnswer()
        try object { scanner, name throws(GatewayFault) in
            guard name == "result" else { return }
            try scanner.object { scanner, name throws(GatewayFault) in
                switch name {
                case "compact_revision": answer.compactedAt = try scanner.integer()
                case "events":
                    try scanner.list { scanner throws(GatewayFault) in
                        try scanner.object { scanner, name throws(GatewayFault) in
                            if name == "kv" { answer.entries.append(try scanner.entry()) }
                        }
                    }
                case _: break
                }
            }
        }
        return answer
    }

    private mutating func entry() throws(GatewayFault) -> KeyEntry {
        var entry = KeyEntry()
        try object { scanner, name throws(GatewayFault) in
            switch name {
            case "key": entry.key = EtcdKey(try scanner.data())
            case "value": entry.value = try scanner.data()
            case "create_revision": entry.created = try scanner.integer()
            case "mod_revision": entry.modified = try scanner.integer()
            case "version": entry.version = try scanner.integer()
            case "lease": entry.lease = try scanner.integer()
            case _: break
            }
        }
        return entry
    }
}
