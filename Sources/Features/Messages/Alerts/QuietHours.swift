// The daily hours during which a policy sends no notifications.

package import Fields
internal import Vocabulary

/// A range of minutes of the day, which may wrap past midnight.
struct QuietHours: Equatable, Sendable {
    /// The range as the user wrote it.
    let text: String
    private let from: Int
    private let until: Int

    /// Parses a string such as `22:00-07:00`; the two times must differ.
    init?(_ text: String) {
        let ends = text.split(separator: "-").map {
            Instant(rfc3339: "1970-01-01T\($0):00Z").map { Int($0.unixSeconds) / 60 }
        }
        guard ends.count == 2, let from = ends[0], let until = ends[1], from != until else {
            return nil
        }
        self.text = text
        self.from = from
        self.until = until
    }

    /// Whether `minute`, counted from midnight, is in the range.
    func contains(minute: Int) -> Bool {
        from < until ? (from..<until).contains(minute) : minute >= from || minute < until
    }
}

extension Format<QuietHours> {
    static var quietHours: Self {
        parsed(
            // The pattern allows extra dashes because `init` ignores them when it splits.
            .phrase(forms: ["HH:MM-HH:MM"], pattern: "^-*[0-9]{2}:[0-9]{2}-+[0-9]{2}:[0-9]{2}-*$"),
            advice: "hours such as 22:00-07:00",
            parse: QuietHours.init,
            text: \.text
        )
    }
}

extension Format<String> {
    /// Quiet hours that are kept as they were written.
    package static var quietHoursText: Self {
        Format<QuietHours>.quietHours.raw.mapped({ $0.string ?? "" }, back: Value.string)
    }
}
