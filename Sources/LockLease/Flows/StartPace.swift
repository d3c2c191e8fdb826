// A pool's rate, as a bucket of starts that fills as time goes by.

internal import Vocabulary

/// How many starts a ``StartRate`` allows at one moment.
///
/// The bucket holds a twentieth of the rate and is filled with the rest. So starts come evenly, and
/// no period has more than the rate, wherever it begins.
///
/// - SeeAlso: ITU-T I.371, the generic cell rate algorithm.
struct StartPace {
    private let capacity: Int64
    /// All times are in microseconds.
    private let interval: Int64
    private let now: Int64
    /// When the bucket was empty, as if nothing had been taken since.
    private var empty: Int64

    init(_ rate: StartRate, _ bytes: [UInt8]?, at instant: Instant) {
        capacity = Int64(max(1, rate.count / 20))
        let refills = Int64(rate.count) - capacity + 1
        interval = (rate.period.length.milliseconds * 1_000 + refills - 1) / refills
        now = instant.unixMilliseconds * 1_000
        var reader = CompactReader(bytes ?? [])
        let kept = ifValid { try reader.number() } ?? 0
        // What a clock has written that was far ahead must not hold the pool up for as long.
        let isAbsurd = kept > now + rate.period.length.milliseconds * 1_000
        fullAt = Instant(unixMilliseconds: ((isAbsurd ? 0 : kept) + capacity * interval) / 1_000)
        empty = max(isAbsurd ? 0 : kept, now - capacity * interval)
    }

    /// When the bucket is full, or was: from then on the rate holds nothing back.
    let fullAt: Instant

    var room: Int { Int(max(0, now - empty) / interval) }

    /// When the bucket is half full: who comes a little later than that loses nothing.
    var refill: Instant {
        Instant(unixMilliseconds: (empty + (capacity + 1) / 2 * interval + 999) / 1_000)
    }

    var bytes: [UInt8] {
        var writer = CompactWriter()
        writer.put(empty)
        return writer.bytes
    }

    mutating func take(_ count: Int) { empty += Int64(count) * interval }
}
