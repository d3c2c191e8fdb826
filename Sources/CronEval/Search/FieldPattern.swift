/// What the fields of a cron expression select.
struct FieldPattern: Equatable, Sendable {
    let wallTimes: WallTimes<DatePattern>
    /// Whether the second, minute or hour field begins with `*`, so that by default times skipped
    /// by a clock change do not fire, and repeated ones fire twice.
    let isInterval: Bool

    var times: TimePattern { wallTimes.times }
    var dates: DatePattern { wallTimes.dates }

    @inline(__always)
    init(times: TimePattern, dates: DatePattern, isInterval: Bool) {
        wallTimes = WallTimes(times: times, dates: dates)
        self.isInterval = isInterval
    }
}
