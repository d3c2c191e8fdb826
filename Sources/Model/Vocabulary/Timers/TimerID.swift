// The identifiers of timers, and the hashes by which they are looked up.

/// The caller's name for one timer of a job; two keys are the same only byte for byte.
package struct TimerKey: Hashable, Comparable, Sendable, CustomStringConvertible {
    package static let byteLimit = 200

    package let text: String

    /// Takes `text` unchecked, as from the store.
    package init(_ text: String) { self.text = text }

    /// `nil` if `text` is empty, too long, `.` or `..`, or has a control character.
    package init?(checking text: String) {
        guard (1...Self.byteLimit).contains(text.utf8.count), text != ".", text != "..",
            !text.unicodeScalars.contains(where: { $0.properties.generalCategory == .control })
        else { return nil }
        self.text = text
    }

    package static func == (lhs: Self, rhs: Self) -> Bool {
        lhs.text.hasSameBytes(as: rhs.text)
    }

    package static func < (lhs: Self, rhs: Self) -> Bool {
        lhs.text.precedesByBytes(rhs.text)
    }

    package var description: String { text }
}

/// Identifies one timer across the whole store.
package struct TimerID: Hashable, Comparable, Sendable {
    package let job: UID
    package let key: TimerKey
    package let keyHash: TimerHash

    package init(_ key: TimerKey, of job: UID) {
        self.job = job
        self.key = key
        var hash = StableHash(job.text)
        hash.add(UInt8(ascii: "/"))
        hash.add(key.text)
        keyHash = TimerHash(Int64(hash.value >> (64 - TimerHash.bits)))
    }

    package func hash(into hasher: inout Hasher) { hasher.combine(keyHash) }

    package static func == (lhs: Self, rhs: Self) -> Bool {
        lhs.keyHash == rhs.keyHash && lhs.key == rhs.key && lhs.job == rhs.job
    }

    package static func < (lhs: Self, rhs: Self) -> Bool {
        lhs.keyHash == rhs.keyHash
            ? (lhs.job, lhs.key) < (rhs.job, rhs.key) : lhs.keyHash < rhs.keyHash
    }
}

/// A hash of a timer's job and key, under which it is stored; different timers may collide.
///
/// Each of the timer's run IDs contains the hash, so a run can be found without an index of runs.
package struct TimerHash: Hashable, Comparable, Sendable {
    fileprivate static let bits: UInt64 = 50

    package let rawValue: Int64

    package init(_ rawValue: Int64) { self.rawValue = rawValue }

    /// Extracts the hash from `run`, which must be a timer's; `nil` if the ID is malformed.
    package init?(of run: RunID) {
        guard let number = run.number(in: 10..<20) else { return nil }  // 10 digits of 5 bits.
        rawValue = Int64(number)
    }

    /// The timer's hash bucket, which decides which node tries to claim it first.
    package var bucket: Int { Int(rawValue) % TimerBuckets.count }

    package static func < (lhs: Self, rhs: Self) -> Bool { lhs.rawValue < rhs.rawValue }
}

/// A set of the 16 hash buckets into which a job's timers are divided.
///
/// A bucket decides which node claims first, not which nodes are eligible.
package struct TimerBuckets: OptionSet, Hashable, Sendable {
    package static let count = 16
    package static let all = Self(rawValue: .max)

    package let rawValue: UInt16

    package init(rawValue: UInt16) { self.rawValue = rawValue }
    package init(bucket: Int) { rawValue = 1 << UInt16(bucket) }

    package func has(_ keyHash: TimerHash) -> Bool { contains(Self(bucket: keyHash.bucket)) }
}

/// A random number in a timer's run ID that identifies the claim request that won the run.
package struct ClaimNonce: Hashable, Sendable {
    package let rawValue: UInt64

    /// Takes the low 30 bits of `number`.
    package init(_ number: UInt64) { rawValue = number & (1 << 30 - 1) }

    package init?(of run: RunID) {
        guard let number = run.number(in: 20..<26) else { return nil }  // 6 digits of 5 bits.
        rawValue = number
    }
}

extension RunID {
    /// Creates a timer's run ID: a ULID whose random bits are the hash and the claim's nonce.
    package init(at now: Instant, _ keyHash: TimerHash, _ nonce: ClaimNonce) {
        // Each word supplies its high 40 bits: 40 of the hash, then its other 10 and the nonce.
        let keyHash = UInt64(keyHash.rawValue)
        self.init(at: now, (keyHash >> 10) << 24, (keyHash << 30 | nonce.rawValue) << 24)
    }
}
