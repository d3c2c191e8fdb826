// A bound on the local clock from the `Date` header of responses, since etcd exposes no clock.

internal import Vocabulary

/// An upper bound of the gateway's wall clock, derived from the last response.
///
/// The header is truncated to whole seconds and was written after the request was sent. So the
/// gateway's clock is before the end of that second plus the time since the request was sent.
struct ServerClockBound: Equatable, Sendable {
    private var secondEnd: Instant?
    private var sentAt = MonotonicInstant(sinceBoot: .zero)

    mutating func record(_ date: Instant, ofRequestSentAt sent: MonotonicInstant) {
        secondEnd = date + .seconds(1)
        sentAt = sent
    }

    /// `wall`, but no later than the gateway's clock can be.
    func bounded(_ wall: Instant, at now: MonotonicInstant) -> Instant {
        guard let secondEnd else { return wall }
        return min(wall, secondEnd + sentAt.duration(to: now))
    }
}

extension Instant {
    /// Reads `Thu, 26 Nov 2026 01:05:41 GMT` (RFC 9110 section 5.6.7); `nil` for anything else.
    init?(httpDate text: String) {
        let parts = text.split(separator: " ")
        guard parts.count == 6, parts[5] == "GMT", let day = Int(parts[1]),
            let month = Self.months.firstIndex(of: String(parts[2])), let year = Int(parts[3]),
            (1970...9999).contains(year),
            let date = CivilDate(year: year, month: month + 1, day: day)
        else { return nil }
        let time = parts[4].split(separator: ":").compactMap { Int64($0) }
        guard time.count == 3, (0...23).contains(time[0]), (0...59).contains(time[1]),
            (0...60).contains(time[2])
        else { return nil }
        let seconds = time[0] * 3_600 + time[1] * 60 + time[2]
        self.init(unixSeconds: date.daysSinceEpoch * 86_400 + seconds)
    }

    private static let months = [
        "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
    ]
}
