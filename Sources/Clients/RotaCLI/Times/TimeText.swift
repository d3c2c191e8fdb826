// Formats times for display, as relative times or as absolute times with an offset.

package import CronEval
package import Vocabulary

/// Formats times for display in one time zone.
package struct TimeText: Sendable {
    package typealias Formatter = @Sendable (Instant) -> String

    package enum Form: Sendable {
        /// Relative times, for a terminal.
        case relative
        /// Absolute times, for a file or pipe that may be read later.
        case absolute
        /// RFC 3339 everywhere, at the user's request.
        case iso
    }

    package let now: Instant
    package let zone: String
    package let catalog: ZoneCatalog
    package let form: Form

    /// Whether to use short forms such as `in 5m`; scripts get absolute times.
    package var isRelative: Bool { form == .relative }

    /// Returns a relative time such as `in 5m` or `12s ago`, or RFC 3339 if those are disabled.
    package func relative(_ instant: Instant?) -> String {
        guard let instant else { return "-" }
        guard isRelative else { return iso(instant) }
        let distance = now.duration(to: instant)
        return distance >= .zero
            ? "in \(Self.short(distance))" : "\(Self.short(.zero - distance)) ago"
    }

    /// RFC 3339 with the zone's offset: `2026-11-20T20:09:00+08:00`.
    package func iso(_ instant: Instant) -> String {
        let offset = offset(at: instant)
        guard offset != 0 else { return instant.description }
        let local = (instant + .seconds(offset)).description.dropLast()  // Drop the `Z`.
        return local + Self.text(ofOffset: offset)
    }

    /// `2026-11-20 20:09 +08:00`, with seconds where there are any.
    package func absolute(_ instant: Instant) -> String {
        guard form != .iso else { return iso(instant) }
        let offset = offset(at: instant)
        var clock = (instant + .seconds(offset)).description.dropLast()  // Drop the `Z`.
        if isRelative { clock = clock.prefix { $0 != "." } }  // A terminal shows no fractions.
        if clock.hasSuffix(":00") { clock = clock.dropLast(3) }
        let gap = offset == 0 ? "" : " "
        return String(clock).replacing("T", with: " ") + gap + Self.text(ofOffset: offset)
    }

    /// `Fri 2026-11-20 20:09 +08:00`, as in `systemctl list-timers`.
    package func withWeekday(_ instant: Instant) -> String {
        guard form != .iso else { return iso(instant) }
        let local = instant + .seconds(offset(at: instant))
        let name = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"][local.dateInUTC.weekday]
        return "\(name) \(absolute(instant))"
    }

    /// The format for detail views, to the second: `Fri 2026-11-20 20:09 +08:00 (in 5m)`.
    package func inFull(_ instant: Instant) -> String {
        guard form != .iso else { return iso(instant) }
        let absolute = withWeekday(instant.toTheSecond)
        return isRelative ? "\(absolute) (\(relative(instant)))" : absolute
    }

    /// Formats `text` in full if it is an RFC 3339 timestamp, and otherwise returns it unchanged.
    package func formatIfTimestamp(_ text: String) -> String {
        Instant(rfc3339: text).map(inFull) ?? text
    }

    /// Returns a master's `sentence` with its timestamps converted to the user's zone.
    ///
    /// On a terminal they are short: `20:09:00+08:00`, after the date unless that is today.
    package func localized(_ sentence: String) -> String {
        sentence.replacing(/(@at |--[a-z]+ )?([0-9]{4}-[0-9-]{5}T[0-9:.]{8,12}Z)/) { match in
            // A timestamp after `@at` is part of a schedule, and stays unchanged.
            guard match.1 != "@at ", let time = Instant(rfc3339: String(match.2)) else {
                return String(match.0)
            }
            let exact = iso(time)
            // An option's value must stay valid in a command, so it is never shortened.
            if let option = match.1 { return String(option) + exact }
            guard isRelative else { return exact }
            let day = exact.prefix("2026-11-20".count)
            let clock = exact.dropFirst("2026-11-20T".count).replacing(/\.[0-9]+/, with: "")
            return iso(now).hasPrefix(day) ? String(clock) : "\(day) \(clock)"
        }
    }

    /// Appends the zone `other` to a schedule's description, unless it matches the user's zone.
    package func schedule(_ description: String, in other: String?) -> String {
        guard let other, !other.isEmpty, other != zone else { return description }
        // Two names may stand for one zone, as UTC and Etc/UTC do.
        let isAlike = (0...52).allSatisfy { week in  // Compare their offsets weekly for a year.
            let instant = now + .seconds(week * 7 * 86_400)
            return catalog.offset(at: instant, in: other) == offset(at: instant)
        }
        return isAlike ? description : "\(description) (\(other))"
    }

    /// Formats `duration` in the largest unit that fits at least twice: `45s`, `12m`, `26h`, `3d`.
    package static func short(_ duration: Duration) -> String {
        let seconds = duration.milliseconds / 1_000
        return switch seconds {
        case ..<120: "\(max(0, seconds))s"
        case ..<7_200: "\(seconds / 60)m"
        case ..<172_800: "\(seconds / 3_600)h"
        default: "\(seconds / 86_400)d"
        }
    }

    /// How long something took: `0.02s`, `31s`, `4m12s`.
    package static func elapsed(milliseconds: Int64) -> String {
        guard milliseconds < 10_000 else {
            return DurationText.format(.seconds(milliseconds / 1_000))
        }
        let hundredths = (milliseconds + 5) / 10
        return "\(hundredths / 100).\((hundredths % 100).padded(to: 2))s"
    }

    private func offset(at instant: Instant) -> Int {
        catalog.offset(at: instant, in: zone) ?? 0
    }

    /// Formats a UTC offset as in `+08:00`, or as `Z` if it is zero.
    private static func text(ofOffset offset: Int) -> String {
        guard offset != 0 else { return "Z" }
        let minutes = abs(offset) / 60
        return "\(offset < 0 ? "-" : "+")\((minutes / 60).padded(to: 2))"
            + ":\((minutes % 60).padded(to: 2))"
    }
}

extension Instant {
    var dateInUTC: CivilDate { CivilDate(daysSinceEpoch: unixSeconds.floorDivided(by: 86_400)) }
    var toTheSecond: Self { Self(unixSeconds: unixSeconds) }
}
