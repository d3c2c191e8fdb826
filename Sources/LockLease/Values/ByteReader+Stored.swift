// Reads the times, revisions and collections that stored values are built from.

package import Vocabulary

extension ByteReader {
    package mutating func instant() throws(UnreadableValue) -> Instant {
        Instant(unixMilliseconds: try number())
    }

    package mutating func duration() throws(UnreadableValue) -> Duration {
        .milliseconds(try number())
    }

    package mutating func revision() throws(UnreadableValue) -> Revision {
        guard let epoch = UInt32(exactly: try unsigned()) else { throw UnreadableValue() }
        return Revision(epoch: epoch, sequence: try unsigned())
    }

    /// Reads a dictionary with string keys, using `read` for each value.
    mutating func named<Value>(
        _ read: (inout Self) throws -> Value
    ) throws(UnreadableValue) -> [String: Value] {
        Dictionary(try list { (try $0.text(), try read(&$0)) }) { $1 }
    }

    package mutating func texts() throws(UnreadableValue) -> [String] {
        try list { try $0.text() }
    }

    mutating func numbers() throws(UnreadableValue) -> [Int] {
        try list { Int(try $0.number()) }
    }

    /// Reads an enum case that was stored as its raw string; throws if the case is unknown.
    mutating func choice<Choice: RawRepresentable<String>>() throws(UnreadableValue) -> Choice {
        guard let choice = Choice(rawValue: try text()) else { throw UnreadableValue() }
        return choice
    }
}
