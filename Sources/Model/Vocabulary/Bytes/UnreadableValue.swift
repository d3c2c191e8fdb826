/// The bytes cannot be decoded: they are too short, too long, or in a foreign format.
@usableFromInline
package struct UnreadableValue: Error, Equatable, Sendable {
    @usableFromInline package enum Kind: Equatable, Sendable {
        case malformed
        case truncated
        case outOfRange(String, value: String)
        case unknownVersion(UInt8)
        /// A frame that must not be skipped is of a type this release does not know.
        case unknownFrame(UInt8)
    }

    /// Where reading stopped, in bytes from the start of the message.
    package let offset: Int
    package let kind: Kind

    package init(offset: Int = 0, kind: Kind = .malformed) {
        self.offset = offset
        self.kind = kind
    }
}

extension UnreadableValue: CustomStringConvertible {
    @usableFromInline package var description: String {
        switch kind {
        case .malformed: "the value cannot be decoded"
        case .truncated: "message, byte \(offset): unexpected end of data"
        case .outOfRange(let what, let value): "message, byte \(offset): \(what) is \(value)"
        case .unknownVersion(let version):
            """
            message: wire version \(version) is unknown. Keep all members within one release of \
            each other
            """
        case .unknownFrame(let type): "message, byte \(offset): unknown critical frame \(type)"
        }
    }
}
