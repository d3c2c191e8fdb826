// Reads compiled time zone files: TZif, RFC 9636, versions 1 to 4.

/// The reason why a time zone file is unusable.
package enum ZoneFileError: Error, Hashable, Sendable {
    case notTZif
    case truncated
    /// A count, index, time or offset that RFC 9636 does not allow.
    case outOfBounds
    /// The file counts leap seconds, which `Instant` does not.
    case leapSeconds
    /// The rule for the far future, a POSIX TZ string, cannot be read.
    case footer
}

extension TimeZoneRules {
    /// Reads a compiled time zone file.
    ///
    /// - Parameter bytes: The whole file; may be anything.
    /// - Throws: The first thing that RFC 9636 does not allow.
    /// - Complexity: O(records + years to 2200).
    /// - SeeAlso: RFC 9636, sections 3.1 to 3.3.
    package init(tzif bytes: [UInt8]) throws(ZoneFileError) {
        var file = ZoneFile(bytes: bytes)
        let version = try file.readHeader()
        if version >= UInt8(ascii: "2") {
            // The first block is only for 32-bit readers; the second has the complete data.
            try file.skipBlock(timeSize: 4)
            _ = try file.readHeader()  // The second block has its own counts.
            try file.readBlock(timeSize: 8)
            try file.readFooter()
        } else {
            try file.readBlock(timeSize: 4)
        }
        var changes = file.changes
        if let rule = file.footer {
            let last = changes.last?.time ?? Self.farPast
            changes += rule.changes(after: last)
            if changes.isEmpty { file.initialOffset = rule.standardOffset }
        }
        self.init(changes: changes, initialOffset: file.initialOffset)
    }
}

/// A cursor over a file's bytes; every step is checked.
private struct ZoneFile {
    /// The counts in a header, in the file's order.
    enum Count: Int { case utcFlags, standardFlags, leapSeconds, times, types, characters }

    let bytes: [UInt8]
    var position = 0
    var changes: [(time: Int64, offset: Int64)] = []
    var initialOffset: Int64 = 0
    var footer: PosixZoneRule?
    /// Where the counts of the last header begin.
    var countsStart = 0

    /// RFC 9636, section 3.2: offsets must be more than -25 and less than 26 hours.
    private static let offsets: ClosedRange<Int64> = -89_999...93_599
    private static let headerBytes = 44
    /// Keeps the number of segments, with those of the footer, within the 16 bits of their index.
    private static let timeLimit = 60_000

    /// - Returns: The version, a digit, or 0 for version 1.
    mutating func readHeader() throws(ZoneFileError) -> UInt8 {
        guard bytes.count - position >= Self.headerBytes,
            bytes[position...].starts(with: "TZif".utf8)
        else {
            throw position == 0 ? .notTZif : .truncated
        }
        let version = bytes[position + 4]
        countsStart = position + 20  // They follow "TZif", the version and 15 unused bytes.
        position += Self.headerBytes
        return version
    }

    private func count(_ count: Count) -> Int {
        bytes[(countsStart + 4 * count.rawValue)...].prefix(4).reduce(0) { $0 << 8 | Int($1) }
    }

    mutating func skipBlock(timeSize: Int) throws(ZoneFileError) {
        let size =
            count(.times) * (timeSize + 1) + count(.types) * 6 + count(.characters)
            + count(.leapSeconds) * (timeSize + 4) + count(.standardFlags) + count(.utcFlags)
        guard size <= bytes.count - position else { throw .truncated }
        position += size
    }

    /// A bound on times in seconds (142 million years), so that milliseconds fit in 64 bits.
    private static let endOfTime: Int64 = 1 << 52

    mutating func readBlock(timeSize: Int) throws(ZoneFileError) {
        let start = position
        // This also checks that all the reads below are within the file.
        try skipBlock(timeSize: timeSize)
        guard count(.leapSeconds) == 0 else { throw .leapSeconds }
        guard (1...256).contains(count(.types)), count(.times) < Self.timeLimit else {
            throw .outOfBounds
        }

        // The times come first, then a type index for each, then the types of 6 bytes each.
        let typesStart = start + count(.times) * (timeSize + 1)
        let offsets = (0..<count(.types)).map { signedNumber(at: typesStart + 6 * $0, size: 4) }
        guard offsets.allSatisfy(Self.offsets.contains) else { throw .outOfBounds }
        initialOffset = offsets[0]

        var last = TimeZoneRules.farPast
        for place in 0..<count(.times) {
            let time = signedNumber(at: start + place * timeSize, size: timeSize)
            let type = Int(bytes[start + count(.times) * timeSize + place])
            guard time > last, time < Self.endOfTime, type < offsets.count else {
                throw .outOfBounds
            }
            last = time
            if time > -Self.endOfTime {
                changes.append((time, offsets[type]))
            } else {
                // Some files begin with a change at the Big Bang.
                initialOffset = offsets[type]
            }
        }
    }

    /// Reads the footer between two newlines (0x0A): the rule for times after the last change.
    mutating func readFooter() throws(ZoneFileError) {
        guard position < bytes.count, bytes[position] == 0x0A else { throw .truncated }
        let text = bytes[(position + 1)...]
        guard let close = text.firstIndex(of: 0x0A) else { throw .truncated }
        guard close > text.startIndex else { return }  // The footer may be empty.
        guard let rule = PosixZoneRule(text[..<close]) else { throw .footer }
        footer = rule
    }

    private func signedNumber(at start: Int, size: Int) -> Int64 {
        let highest = Int64(Int8(bitPattern: bytes[start]))  // The first byte carries the sign.
        return bytes[start + 1..<start + size].reduce(highest) { $0 << 8 | Int64($1) }
    }
}
