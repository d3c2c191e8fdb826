// The options that take a time.

package import CommandTable
internal import CronEval
internal import Vocabulary

/// An option whose value is parsed by ``TimeReader``.
package struct TimeOption: Sendable {
    /// The key under which shell completion looks up its suggestions for a time.
    static let completionKind = "time"
    /// The value source that distinguishes time options from all others.
    package static let source = ValueSource.names(of: completionKind)

    let option: Option
    let direction: TimeReader.Direction

    /// Returns an option for which `06:00` means the next 06:00, and `2h` means in two hours.
    static func future(_ name: String, _ summary: String) -> Self {
        Self(option: .text(name, "TIME", summary, from: source), direction: .forward)
    }

    /// Returns an option for which `06:00` means the last 06:00, and `2h` means two hours ago.
    static func past(_ name: String, _ summary: String) -> Self {
        Self(option: .text(name, "TIME", summary, from: source), direction: .back)
    }

    static func since(_ summary: String) -> Self { past("since", summary) }
}

/// The two ways to say how long something lasts: `--for` and `--until`.
struct PeriodOptions: Sendable {
    let length: Option
    let end: TimeOption
    /// The `--from` option, if the period may begin in the future.
    let start: TimeOption?

    /// Creates the options; `defaultValue` is the default duration, shown in help.
    init(defaultValue: String? = nil, allowsLaterStart: Bool = false) {
        let from = TimeOption.future(
            "from",
            "When the period starts, such as 22:00; now by default"
        )
        start = allowsLaterStart ? from : nil
        length = .duration(
            "for",
            "How long the period lasts" + (defaultValue.map { " (default: \($0))" } ?? "")
        )
        end = TimeOption.future("until", "When the period ends, such as 06:00")
    }

    var options: [Option] {
        [length, end.option.excluding(length.name), start?.option].compactMap(\.self)
    }
}

extension Session {
    func timeReader(in zone: String? = nil) -> TimeReader {
        TimeReader(now: times.now, zone: zone ?? times.zone, zones: zones)
    }

    /// Parses the time given for `option`, or returns `nil` if it was omitted.
    ///
    /// `zone` overrides the user's zone. If the option ends a range, `start` is the range's start.
    func time(
        _ option: TimeOption,
        in zone: String? = nil,
        from start: Instant? = nil
    ) throws(Failure) -> Instant? {
        guard let text = invocation.text(option.option) else { return nil }
        let reader = timeReader(in: zone)
        if let instant = reader.parse(text, looking: option.direction, from: start) {
            if zone == nil, let setting = invalidZoneSetting, TimeReader.dependsOnZone(text) {
                warn(
                    """
                    \(setting.quoted) is not a time zone, so \(text.quoted) is read as UTC. Use \
                    --zone.
                    """
                )
            }
            return instant
        }
        throw .usage("--\(option.option.name) is \(text.quoted). Write \(TimeReader.examples)")
    }

    /// Returns the value of `option`, with a word such as `monday` replaced by its date.
    func day(_ option: Option) -> String? {
        invocation.text(option).map { day($0, in: invocation.text(SpecDocument.zoneOption)) }
    }

    /// Replaces a word such as `monday` with its date; `zone` overrides the user's zone.
    func day(_ text: String, in zone: String?) -> String {
        let reader = timeReader(in: zone)
        guard ScheduleBounds.Bound(text) == nil,
            let instant = reader.parse(text, looking: .forward)
        else { return text }
        let date = reader.date(at: instant).description
        // A date alone is returned only if it means the same instant, as for `monday` but not `2h`.
        return reader.parse(date, looking: .forward) == instant ? date : instant.description
    }

    /// Rejects a bare city name such as `--tz Tokyo`, and suggests the full zone name.
    func refuseCityAsZone() throws(Failure) {
        guard let city = invocation.text(SpecDocument.zoneOption), zones.rules(named: city) == nil
        else { return }
        let name = city.split { " _".contains($0) }.map {
            $0.prefix(1).uppercased() + $0.dropFirst()
        }.joined(separator: "_")
        let candidates = [
            "Africa", "America", "Asia", "Atlantic", "Australia", "Europe", "Indian", "Pacific",
        ].map { "\($0)/\(name)" }
        guard let zone = candidates.first(where: { zones.rules(named: $0) != nil }) else { return }
        throw Failure("Unknown time zone \(city.quoted)", next: "--tz \(zone)")
    }

    /// Warns about `--zone` without `--tz`, since it is easily mistaken for the schedule's zone.
    func warnOfDisplayZone() {
        guard let zone = invocation.text(GlobalOption.zone),
            !invocation.has(SpecDocument.zoneOption)
        else { return }
        warn(
            """
            --zone only sets how times are shown. For the schedule's zone, use --tz \
            \(zone.sanitized)
            """
        )
    }

    /// This machine's zone setting, if it is not a zone name and times therefore fall back to UTC.
    private var invalidZoneSetting: String? {
        guard !invocation.has(GlobalOption.utc), !invocation.has(GlobalOption.zone),
            case .nameless(let setting) = MachineZone(of: system, zones)
        else { return nil }
        return setting
    }

    /// Returns the start of `period`, or `nil` if it starts now.
    ///
    /// - Throws: If the time is invalid or in the past.
    func start(of period: PeriodOptions) throws(Failure) -> Instant? {
        guard let option = period.start, let text = invocation.text(option.option),
            let start = try time(option), start != times.now
        else { return nil }
        guard start > times.now else {
            throw .usage("--from is \(text.quoted), which is in the past. Omit it to start now")
        }
        return start
    }

    /// Returns the end of `period`, counted from `start` or now; `nil` if neither option is given.
    ///
    /// - Throws: If the time is invalid or not after the start.
    func end(of period: PeriodOptions, from start: Instant? = nil) throws(Failure) -> Instant? {
        if let length = invocation.duration(period.length) { return (start ?? times.now) + length }
        guard let text = invocation.text(period.end.option),
            let end = try time(period.end, from: start)
        else { return nil }
        guard end > (start ?? times.now) else {
            let mistake = start == nil ? "in the past" : "not after --from"
            throw .usage("--until is \(text.quoted), which is \(mistake). Use a later time")
        }
        return end
    }
}
