// What names a timer, and how it is found again.

/// The caller's name for one timer of a job; two keys are the same only byte for byte.
package struct TimerKey: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The most bytes of one.
    package static let byteLimit = 200

    package let text: String

    /// Takes `text` unchecked, as from the store.
    package init(_ text: String) { self.text = text }

    /// `nil` if `text` is empty, too long, only dots, or has a control character.
    package init?(checking text: String) {
        guard (1...Self.byteLimit).contains(text.utf8.count), text != ".", text != "..",
            !text.unicodeScalars.contains(where: { $0.properties.generalCategory == .control })
        else { return nil }
        self.text = text
    }

    package static func == (lhs: Self, rhs: Self) -> Bool {
        lhs.text.utf8.elementsEqual(rhs.text.utf8)
    }

    package static func < (lhs: Self, rhs: Self) -> Bool {
        lhs.text.utf8.lexicographicallyPrecedes(rhs.text.utf8)
    }

    package var description: String { text }
}

/// One timer in the whole store.
package struct TimerID: Hashable, Comparable, Sendable {
    package let job: UID
    package let key: TimerKey
    package let mark: TimerHash

    package init(_ key: TimerKey, of job: UID) {
        self.job = job
        self.key = key
        mark = TimerHash(Int64(StableHash.of("\(job.text)/\(key.text)") >> (64 - TimerHash.bits)))
    }

    package func hash(into hasher: inout Hasher) { hasher.combine(mark) }

    package static func < (lhs: Self, rhs: Self) -> Bool {
        lhs.mark == rhs.mark ? (lhs.job, lhs.key) < (rhs.job, rhs.key) : lhs.mark < rhs.mark
    }
}

/// A hash of a timer's job and key, by which stores keep it; different timers may share one.
///
/// The id of each of its runs carries it, so that a run is found without an index of runs.
package struct TimerHash: Hashable, Comparable, Sendable {
    fileprivate static let bits: UInt64 = 50

    package let rawValue: Int64

    package init(_ rawValue: Int64) { self.rawValue = rawValue }

    /// The mark that `run` would carry if it were a timer's; `nil` if it is no run's id.
    package init?(of run: RunID) {
        guard let number = run.number(in: 10..<20) else { return nil }
        rawValue = Int64(number)
    }

    package var lane: Int { Int(rawValue) % TimerLanes.count }

    package static func < (lhs: Self, rhs: Self) -> Bool { lhs.rawValue < rhs.rawValue }
}

/// Some of the lanes of a job's timers.
///
/// A lane says which node goes first, never which one may.
package struct TimerLanes: OptionSet, Hashable, Sendable {
    package static let count = 16
    package static let all = Self(rawValue: .max)

    package let rawValue: UInt16

    package init(rawValue: UInt16) { self.rawValue = rawValue }
    package init(lane: Int) { rawValue = 1 << UInt16(lane) }

    package func has(_ mark: TimerHash) -> Bool { contains(Self(lane: mark.lane)) }
}

/// Tells the runs of one claim of timers from those of any other.
package struct ClaimNonce: Hashable, Sendable {
    package let rawValue: UInt64

    /// Takes the low 30 bits of `number`.
    package init(_ number: UInt64) { rawValue = number & (1 << 30 - 1) }

    package init?(of run: RunID) {
        guard let number = run.number(in: 20..<26) else { return nil }
        rawValue = number
    }
}

extension RunID {
    /// The id of a timer's run: a ULID with the timer's mark and the claim's nonce for its chance.
    package init(at now: Instant, _ mark: TimerHash, _ nonce: ClaimNonce) {
        let mark = UInt64(mark.rawValue)
        self.init(at: now, (mark >> 10) << 24, (mark << 30 | nonce.rawValue) << 24)
    }
}
