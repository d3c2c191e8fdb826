internal import Synchronization
internal import Vocabulary

/// A setting given directly, or read from a file at each use so that a change needs no restart.
package final class FileSetting<Value: Sendable>: Sendable {
    /// The value at the start.
    package let initial: Value
    /// The file that the value comes from, or `nil` if it was given directly.
    package let path: String?
    private let parse: @Sendable ([UInt8]) throws -> Value?
    private let latest: Mutex<Value>

    /// Creates a setting whose first value the caller has already read.
    ///
    /// That lets the caller report a bad file at startup in its own words.
    package init(
        _ initial: Value,
        path: String?,
        parse: @escaping @Sendable ([UInt8]) throws -> Value?
    ) {
        self.initial = initial
        self.path = path
        self.parse = parse
        latest = Mutex(initial)
    }

    /// Reads the file again.
    ///
    /// A file that is being replaced may be missing, empty or malformed for a moment. The last
    /// good value is returned then.
    package func current() -> Value {
        guard let path else { return initial }
        let bytes = ifSuccessful { try FileStore.read(path, limit: 16_384) } ?? []
        let value: Value? = bytes.isEmpty ? nil : ifValid { try parse(bytes) }
        return latest.withLock { latest in
            if let value { latest = value }
            return latest
        }
    }
}

extension FileSetting where Value == String {
    /// A setting of one line, such as a URL or a token.
    package convenience init(_ initial: String, path: String? = nil) {
        self.init(initial, path: path) { try TextFileDecoder.oneLine($0).nonEmpty }
    }
}
