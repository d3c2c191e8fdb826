// Fixed-size keys of sixteen bytes that stand for uids in the scheduler's tables.

internal import Vocabulary

/// A uid as a 128-bit number, or a number assigned to an irregular uid (one of any other form).
struct JobKey: Hashable, Comparable, Sendable {
    let high: UInt64
    let low: UInt64

    /// The value of `high` that is reserved for irregular uids.
    fileprivate static let irregular = UInt64.max

    var isIrregular: Bool { high == Self.irregular }

    /// The hash for table lookups, which does not rely on uids being random.
    var hash: UInt64 { SeededGenerator.mixed(high ^ SeededGenerator.mixed(low)) }

    static func < (lhs: Self, rhs: Self) -> Bool {
        (lhs.high, lhs.low) < (rhs.high, rhs.low)
    }
}

extension JobKey {
    /// Returns `nil` if `bits` is in the range reserved for irregular uids.
    init?(_ bits: UIDBits) {
        guard bits.high != Self.irregular else { return nil }
        self.init(high: bits.high, low: bits.low)
    }
}

/// A job's uid as bits or text, which seeds its hashed cron fields (`H`), jitter and node ranking.
enum JobSeed: Sendable {
    case bits(UIDBits)
    case text(String)

    /// A hasher that has been fed the uid's text.
    var hash: StableHash {
        var hash = StableHash()
        switch self {
        case .bits(let bits): bits.add(to: &hash)
        case .text(let text): hash.add(text)
        }
        return hash
    }

    var text: String {
        switch self {
        case .bits(let bits): bits.uid.text
        case .text(let text): text
        }
    }
}

/// Assigns numbers to uids that are not 32 hexadecimal digits, which Rota never generates.
struct IrregularUIDs: Sendable {
    private var texts: [UInt64: String] = [:]
    private var numbers: [String: UInt64] = [:]
    private var last: UInt64 = 0

    var count: Int { texts.count }

    /// The key of `uid`; `nil` for an irregular uid that was not interned.
    func key(of uid: UID) -> JobKey? {
        if let key = UIDBits(uid).flatMap({ JobKey($0) }) { return key }
        return numbers[uid.text].map { JobKey(high: JobKey.irregular, low: $0) }
    }

    /// Returns the key of `uid`, assigning one if the uid is irregular and new.
    mutating func intern(_ uid: UID) -> JobKey {
        if let key = key(of: uid) { return key }
        last += 1
        texts[last] = uid.text
        numbers[uid.text] = last
        return JobKey(high: JobKey.irregular, low: last)
    }

    mutating func release(_ key: JobKey) {
        guard key.isIrregular, let text = texts.removeValue(forKey: key.low) else { return }
        numbers[text] = nil
    }

    func seed(of key: JobKey) -> JobSeed {
        guard key.isIrregular else { return .bits(UIDBits(high: key.high, low: key.low)) }
        return .text(texts[key.low] ?? "")
    }

    func uid(of key: JobKey) -> UID { UID(seed(of: key).text) }
}
