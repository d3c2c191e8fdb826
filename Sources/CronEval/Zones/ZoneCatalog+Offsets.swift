// UTC offsets and local-time conversion by zone name.

package import Vocabulary

extension ZoneCatalog {
    /// Seconds east of UTC, or `nil` if there is no such zone.
    package func offset(at instant: Instant, in zone: String) -> Int? {
        rules(named: zone)?.offsetInSeconds(at: instant)
    }

    /// Converts a local date and time in `zone` to the first instant at which clocks show it.
    ///
    /// `civil` holds the local date and time as if they were UTC, and is returned unchanged if the
    /// zone is unknown. If a clock change skips that time, the result is the end of the gap.
    package func firstInstant(showing civil: Instant, in zone: String) -> Instant {
        guard let rules = rules(named: zone) else { return civil }
        // Try each period between clock changes, starting two days early; no offset reaches a day.
        var start = civil + .seconds(-2 * 86_400)
        while true {
            let offset = Duration.seconds(rules.offsetInSeconds(at: start))
            let change = rules.firstChange(after: start)?.instant
            let found = max(start, civil - offset)
            guard let change, found >= change else { return found }
            start = change
        }
    }
}
