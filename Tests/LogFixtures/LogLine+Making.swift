// Short constructors for log lines and retention limits.

package import LogSink
package import Vocabulary

extension LogLine {
    package static func out(_ text: String, at milliseconds: Int64 = 0) -> Self {
        Self(stream: .out, at: Instant(unixMilliseconds: milliseconds), text: Array(text.utf8))
    }

    package var string: String { String(decoding: text, as: UTF8.self) }
}

extension Retention {
    /// Keeps so many bytes of each log, and so many logs for so long.
    package static func of(
        bytes: Int,
        runs: Int = 1_000_000,
        age: Duration = .seconds(3_600_000)
    ) -> Self {
        var keep = Self()
        keep.logBytes = bytes
        keep.runs = runs
        keep.age = age
        return keep
    }
}
