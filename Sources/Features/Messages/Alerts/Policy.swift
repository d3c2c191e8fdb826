// Who hears what, and when.

package import Vocabulary

/// A policy's spec.
package struct Policy: Sendable {
    /// The seconds by which the zone of that name is ahead of UTC.
    package typealias ZoneOffset = (String, Instant) -> Int

    /// Who is told, and how long after the level before.
    struct Level: Sendable {
        let wait: Duration
        let channel: String
        let recipients: [String]
    }

    package let name: String
    package let created: Instant
    package let kinds: Set<Incident.Kind>
    let spec: Value
    let levels: [Level]
    private let reminder: Duration?

    init(_ name: String, _ spec: Value, created: Instant) {
        (self.name, self.spec, self.created, reminder) = (
            name, spec, created, spec.duration("repeat")
        )
        kinds = Set(spec.texts("when").compactMap(Incident.Kind.init))
        levels = ([spec] + spec.items("escalate")).map {
            Level(
                wait: $0.duration("after") ?? .seconds(900),
                channel: $0["channel"]?.string ?? spec.text("channel"),
                recipients: $0.texts("to")
            )
        }
    }

    /// Whether `incident` is its business, and has lasted long enough to be one.
    func wants(_ incident: Incident, at now: Instant) -> Bool {
        let topic = incident.topic
        guard kinds.contains(topic.kind) else { return false }
        guard topic.kind.isOfJob else { return true }
        let patience: Duration? =
            switch topic.kind {
            case .tooLong: spec.duration("longer_than") ?? .seconds(3_600)
            case .late: spec.duration("late_by") ?? .seconds(60)
            case _: nil
            }
        if let patience, now < incident.since.advanced(by: patience) { return false }
        if let owner = spec["owner"]?.string, owner != incident.facts["owner"] { return false }
        return spec.texts("labels").allSatisfy(incident.labels.contains)
            && (spec["jobs"] == nil || spec.texts("jobs").contains(where: topic.subject.fits))
    }

    /// The levels that are to hear of `incident` now: the first, the next, or all again.
    func levelsDue(for incident: Incident, at now: Instant, offset: ZoneOffset) -> Range<Int>? {
        let due: Range<Int>
        if let progress = incident.progress[name] {
            let isReminder = progress.levels >= levels.count
            guard incident.closed == nil,
                let wait = isReminder ? reminder : levels[progress.levels].wait,
                now >= progress.toldAt.advanced(by: wait)
            else { return nil }
            due = isReminder ? levels.indices : progress.levels..<progress.levels + 1
        } else {
            guard
                ![.failed, .lost].contains(incident.topic.kind)
                    || incident.count >= spec.count("after") ?? 1
            else { return nil }
            due = 0..<1
        }
        return wants(incident, at: now) && !isQuiet(at: now, offset) ? due : nil
    }

    private func isQuiet(at now: Instant, _ offset: ZoneOffset) -> Bool {
        guard let (from, until) = Self.minutes(spec.text("quiet")) else { return false }
        let minute =
            (Int(now.unixSeconds) + offset(spec["time_zone"]?.string ?? "UTC", now)) / 60 % 1_440
        return from < until ? (from..<until).contains(minute) : minute >= from || minute < until
    }

    /// The minutes of the day in a text such as `22:00-07:00`.
    package static func minutes(_ text: String) -> (Int, Int)? {
        let ends = text.split(separator: "-").map {
            Instant(rfc3339: "1970-01-01T\($0):00Z").map { Int($0.unixSeconds) / 60 }
        }
        guard ends.count == 2, let from = ends[0], let until = ends[1], from != until else {
            return nil
        }
        return (from, until)
    }
}
