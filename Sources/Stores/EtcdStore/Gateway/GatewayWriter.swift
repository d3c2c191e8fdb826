internal import Vocabulary

/// Writes the JSON of requests to etcd's gateway directly as bytes.
///
/// The gateway, not consensus, limits etcd's throughput here, and building a dictionary first would
/// cost about as much as all other client-side work.
struct GatewayWriter {
    private(set) var bytes: [UInt8] = []

    init(capacity: Int = 256) {
        bytes.reserveCapacity(capacity)
    }

    mutating func write(_ text: StaticString) {
        text.withUTF8Buffer { unsafe bytes.append(contentsOf: $0) }
    }

    /// Writes `label` and a quoted number, which is the form of 64-bit numbers in protobuf's JSON.
    mutating func write(_ label: StaticString, number: Int64) {
        write(label)
        write("\"")
        bytes.append(contentsOf: String(number).utf8)
        write("\"")
    }

    /// Writes `label`, and `data` as a quoted Base64 string.
    mutating func write(_ label: StaticString, data: [UInt8]) {
        write(label)
        bytes.append(UInt8(ascii: "\""))
        Base64Codec.append(data, to: &bytes)
        bytes.append(UInt8(ascii: "\""))
    }

    /// Writes a quoted and escaped string, for user-supplied values.
    mutating func write(text: String) {
        bytes.append(UInt8(ascii: "\""))
        for byte in text.utf8 {
            switch byte {
            case UInt8(ascii: "\""), UInt8(ascii: "\\"):
                bytes.append(UInt8(ascii: "\\"))
                bytes.append(byte)
            case 0..<0x20:
                write("\\u00")
                let digits = Array("0123456789abcdef".utf8)
                bytes.append(digits[Int(byte >> 4)])
                bytes.append(digits[Int(byte & 15)])
            default: bytes.append(byte)
            }
        }
        bytes.append(UInt8(ascii: "\""))
    }

    private mutating func list<Item>(_ items: [Item], _ each: (inout Self, Item) -> Void) {
        write("[")
        for (index, item) in items.enumerated() {
            if index > 0 { write(",") }
            each(&self, item)
        }
        write("]")
    }
}

extension GatewayWriter {
    mutating func write(_ transaction: EtcdTransaction) {
        write("{\"compare\":")
        list(transaction.conditions) { $0.write($1) }
        write(",\"success\":")
        list(transaction.success) { $0.write($1) }
        if !transaction.failure.isEmpty {
            write(",\"failure\":")
            list(transaction.failure) { $0.write($1) }
        }
        write("}")
    }

    private mutating func write(_ condition: KeyCondition) {
        switch condition {
        case .modified(let key, let revision):
            write("{\"target\":\"MOD\",\"key\":", data: key.bytes)
            write(",\"mod_revision\":", number: revision)
        case .changed(let key, let revision):
            write("{\"target\":\"MOD\",\"result\":\"NOT_EQUAL\",\"key\":", data: key.bytes)
            write(",\"mod_revision\":", number: revision)
        case .exists(let key):
            write(
                "{\"target\":\"VERSION\",\"result\":\"GREATER\",\"version\":\"0\",\"key\":",
                data: key.bytes
            )
        case .value(let key, let value):
            write("{\"target\":\"VALUE\",\"key\":", data: key.bytes)
            write(",\"value\":", data: value)
        case .version(let key, let version):
            write("{\"target\":\"VERSION\",\"key\":", data: key.bytes)
            write(",\"version\":", number: version)
        case .isEmpty(let range):
            // The condition must hold for every key in the range, but holds for no existing key.
            write("{\"target\":\"CREATE\",\"create_revision\":\"0\",\"key\":", boundsOf: range)
        }
        write("}")
    }

    private mutating func write(_ operation: KeyOperation) {
        switch operation {
        case .put(let key, let value, let lease):
            write("{\"request_put\":{\"key\":", data: key.bytes)
            write(",\"value\":", data: value)
            if lease != 0 { write(",\"lease\":", number: lease) }
        case .touch(let key):
            write(
                "{\"request_put\":{\"ignore_value\":true,\"ignore_lease\":true,\"key\":",
                data: key.bytes
            )
        case .delete(let key):
            write("{\"request_delete_range\":{\"key\":", data: key.bytes)
        case .deleteAll(let range):
            write("{\"request_delete_range\":{\"key\":", boundsOf: range)
        case .read(let range):
            write("{\"request_range\":")
            write(range)
            write("}")
            return
        case .nested(let transaction):
            write("{\"request_txn\":")
            write(transaction)
            write("}")
            return
        }
        write("}}")  // This closes the request and the operation around it.
    }

    private mutating func write(_ label: StaticString, boundsOf range: KeyRange) {
        write(label, data: range.start.bytes)
        if let end = range.end { write(",\"range_end\":", data: end) }
    }

    mutating func write(_ range: KeyRange) {
        write("{\"key\":", boundsOf: range)
        if range.limit > 0 { write(",\"limit\":", number: Int64(range.limit)) }
        if range.revision > 0 { write(",\"revision\":", number: range.revision) }
        if range.writtenSince > 0 { write(",\"min_mod_revision\":", number: range.writtenSince) }
        switch range.content {
        case .values: break
        case .keysOnly: write(",\"keys_only\":true")
        case .countOnly: write(",\"count_only\":true")
        }
        write("}")
    }
}
