// etcd's responses, parsed from the gateway's JSON.

/// The header of every etcd response.
struct EtcdResponseHeader: Equatable, Sendable {
    var cluster: UInt64 = 0
    /// The newest revision of the whole key space; `nil` if only one member's local view is known.
    var revision: Int64? = 0
}

struct KeyEntry: Equatable, Sendable {
    var key = EtcdKey([])
    var value: [UInt8] = []
    /// The revision at which the key was created.
    var created: Int64 = 0
    /// The revision at which the key was last written.
    var modified: Int64 = 0
    /// The number of writes since the key was created.
    var version: Int64 = 0
    var lease: Int64 = 0
}

struct RangeResponse: Equatable, Sendable {
    var entries: [KeyEntry] = []
    /// Whether `limit` cut something off.
    var hasMore = false
    /// How many keys there are, whatever the limit.
    var count: Int64 = 0
}

enum OperationResponse: Equatable, Sendable {
    case put
    case deleted(Int64)
    case range(RangeResponse)
    case nested(isSuccess: Bool, [OperationResponse])
}

struct TransactionResponse: Equatable, Sendable {
    var header = EtcdResponseHeader()
    /// Whether all conditions held, so that the `success` branch ran rather than `failure`.
    var isSuccess = false
    /// One result per operation of the branch taken, in order.
    var responses: [OperationResponse] = []

    /// The results of the reads in the branch taken, in order.
    var ranges: [RangeResponse] {
        responses.compactMap { if case .range(let range) = $0 { range } else { nil } }
    }
}

struct WatchResponse: Equatable, Sendable {
    var entries: [KeyEntry] = []
    /// The compaction revision if the requested history is gone; otherwise 0.
    var compactedAt: Int64 = 0
}

// Protobuf's JSON leaves out what is zero, false or empty: every member has that as its default.

extension GatewayScanner {
    mutating func header() throws -> EtcdResponseHeader {
        var header = EtcdResponseHeader()
        try object { scanner, name in
            switch name {
            case "cluster_id": header.cluster = try scanner.unsigned()
            case "revision": header.revision = try scanner.integer()
            default: break
            }
        }
        return header
    }

    mutating func transactionResponse() throws -> TransactionResponse {
        var response = TransactionResponse()
        try object { scanner, name in
            switch name {
            // The headers of nested responses are empty; only the outer one counts.
            case "header": response.header = try scanner.header()
            case "succeeded": response.isSuccess = try scanner.flag()
            case "responses":
                try scanner.list { scanner in
                    if let step = try scanner.operationResponse() {
                        response.responses.append(step)
                    }
                }
            default: break
            }
        }
        return response
    }

    private mutating func operationResponse() throws -> OperationResponse? {
        var response: OperationResponse?
        try object { scanner, name in
            switch name {
            case "response_put": response = .put
            case "response_delete_range":
                response = .deleted(try scanner.member("deleted") { try $0.integer() } ?? 0)
            case "response_range": response = .range(try scanner.rangeResponse().answer)
            case "response_txn":
                let nested = try scanner.transactionResponse()
                response = .nested(isSuccess: nested.isSuccess, nested.responses)
            default: break
            }
        }
        return response
    }

    mutating func rangeResponse() throws -> (header: EtcdResponseHeader, answer: RangeResponse) {
        var header = EtcdResponseHeader()
        var response = RangeResponse()
        try object { scanner, name in
            switch name {
            case "header": header = try scanner.header()
            case "kvs": try scanner.list { response.entries.append(try $0.entry()) }
            case "more": response.hasMore = try scanner.flag()
            case "count": response.count = try scanner.integer()
            default: break
            }
        }
        return (header, response)
    }

    mutating func watchResponse() throws -> WatchResponse {
        var response = WatchResponse()
        try object { scanner, name in
            guard name == "result" else { return }
            try scanner.object { scanner, name in
                switch name {
                case "compact_revision": response.compactedAt = try scanner.integer()
                case "events":
                    try scanner.list { scanner in
                        try scanner.object { scanner, name in
                            if name == "kv" { response.entries.append(try scanner.entry()) }
                        }
                    }
                default: break
                }
            }
        }
        return response
    }

    private mutating func entry() throws -> KeyEntry {
        var entry = KeyEntry()
        try object { scanner, name in
            switch name {
            case "key": entry.key = EtcdKey(try scanner.data())
            case "value": entry.value = try scanner.data()
            case "create_revision": entry.created = try scanner.integer()
            case "mod_revision": entry.modified = try scanner.integer()
            case "version": entry.version = try scanner.integer()
            case "lease": entry.lease = try scanner.integer()
            default: break
            }
        }
        return entry
    }
}
