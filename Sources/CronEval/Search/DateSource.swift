// The interface through which the wall-time search queries days.

/// A set of days, counted from 1970-01-01, that can be searched in both directions.
protocol DateSource: Sendable {
    /// The first selected day that is not before `day`, or `nil` if there is none until 2199.
    func first(atOrAfter day: Int64) -> Int64?

    /// The last selected day that is not after `day`, or `nil` if there is none since 1969.
    func last(atOrBefore day: Int64) -> Int64?

    func count(in days: Range<Int64>) -> Int
}

/// The range of supported days.
enum DayBounds {
    /// 1969-12-30, which precedes the epoch in every time zone.
    static var first: Int64 { -2 }
    /// 2199-12-31.
    static var last: Int64 { 84_005 }
}
