/// Replay protection: each sender's highest packet counter, and which of the last 1,024 have come.
///
/// A sender is identified by its session, a random number that its process chooses at startup.
struct ReplayWindows {
    private struct Window {
        var highest: UInt64 = 0
        var seen = [UInt64](repeating: 0, count: words)
        var lastUsed: UInt64 = 0

        mutating func accept(_ counter: UInt64) -> Bool {
            if counter > highest {
                let passed = min(counter - highest, ReplayWindows.size)
                for step in 0..<passed {
                    let (word, bit) = Self.position(counter - step)
                    seen[word] &= ~bit  // `seen` is a ring, and this bit was an older counter's.
                }
                highest = counter
            } else if highest - counter >= ReplayWindows.size {
                return false
            }
            let (word, bit) = Self.position(counter)
            guard seen[word] & bit == 0 else { return false }
            seen[word] |= bit
            return true
        }

        private static func position(_ counter: UInt64) -> (word: Int, bit: UInt64) {
            (Int(counter % ReplayWindows.size / 64), 1 << (counter % 64))
        }
    }

    private static let words = 16
    private static let size = UInt64(words * 64)
    /// The most sessions tracked, about 1.5 MB; a cluster has one session per member process.
    static let sessionLimit = 8_192

    private var windows: [UInt64: Window] = [:]
    private var uses: UInt64 = 0

    var sessionCount: Int { windows.count }

    /// Accepts `counter` of `session` if it is new and not older than the window.
    ///
    /// Beyond 8,192 sessions, the least recently used one is evicted.
    mutating func accept(_ counter: UInt64, of session: UInt64) -> Bool {
        uses += 1
        if windows[session] == nil, windows.count >= Self.sessionLimit,
            let oldest = windows.min(by: { $0.value.lastUsed < $1.value.lastUsed })
        {
            windows[oldest.key] = nil
        }
        windows[session, default: Window()].lastUsed = uses
        return windows[session]?.accept(counter) ?? false
    }
}
