/// The bounds of every JSON and YAML text, which may be untrusted.
package enum DocumentLimits {
    /// The maximum nesting of lists and mappings; people write about 5 levels, and programs 10.
    package static let depth = 64
    /// The maximum number of values in one input; each takes tens of bytes, however short its text.
    package static let values = 1 << 19
    /// The size limit of a text, unless the caller gives another.
    package static let defaultBytes = 4 << 20

    static func checkSize(of bytes: [UInt8], limit: Int) throws(DocumentError) {
        if bytes.count > limit { throw DocumentError(.tooLarge(bytes: bytes.count, limit: limit)) }
    }
}
