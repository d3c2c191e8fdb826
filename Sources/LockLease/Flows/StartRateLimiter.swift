internal import Vocabulary

/// How many starts a pool's ``StartRate`` allows at one moment, as a token bucket.
///
/// The bucket holds a twentieth of the rate and refills with the remainder, so starts are spread
/// evenly and no sliding period exceeds the rate.
///
/// - SeeAlso: ITU-T I.371, the generic cell rate algorithm.
struct StartRateLimiter: StoreEncodable {
    let rate: StartRate
    private let capacity: Int64
    /// The time to refill one start; this and the other times are in microseconds.
    private let interval: Int64
    private let now: Int64
    /// The time at which the bucket was empty, assuming no starts since.
    private var emptyAt: Int64

    init(_ rate: StartRate, _ bytes: [UInt8]?, at time: Instant) {
        self.rate = rate
        capacity = Int64(max(1, rate.count / 20))
        // A full bucket and the `refills - 1` refills strictly within a period add up to the rate.
        let refills = Int64(rate.count) - capacity + 1
        interval = (rate.period.length.milliseconds * 1_000 + refills - 1) / refills
        now = time.unixMilliseconds * 1_000
        var reader = ByteReader(bytes ?? [])
        let stored = ifValid { try reader.number() } ?? 0
        // A value written by a clock that was far ahead must not block the pool until then.
        let isImplausible = stored > now + rate.period.length.milliseconds * 1_000
        let emptied = isImplausible ? 0 : stored
        fullAt = Instant(unixMilliseconds: (emptied + capacity * interval) / 1_000)
        emptyAt = max(emptied, now - capacity * interval)
    }

    /// When the bucket is or was full, after which the rate limit delays nothing.
    let fullAt: Instant

    var available: Int { Int(max(0, now - emptyAt) / interval) }

    /// When the bucket is half full, so that a slightly late caller loses no starts.
    var halfFullAt: Instant {
        Instant(unixMilliseconds: (emptyAt + (capacity + 1) / 2 * interval + 999) / 1_000)
    }

    func write(to writer: inout ByteWriter) { writer.put(emptyAt) }

    mutating func consume(_ count: Int) { emptyAt += Int64(count) * interval }
}
