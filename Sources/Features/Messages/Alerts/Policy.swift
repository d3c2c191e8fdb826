// Alert policies, which decide who is notified of which incidents, and when.

package import Vocabulary

package struct Policy: Sendable {
    /// Returns the named time zone's offset from UTC at a given time, in seconds.
    package typealias ZoneOffset = (String, Instant) -> Int

    /// An escalation level: its recipients, and its delay after the previous level.
    struct Level: Sendable {
        let wait: Duration
        let channel: String
        let recipients: [String]
    }

    package let name: String
    package let created: Instant
    package let kinds: Set<Incident.Kind>
    let spec: PolicySpec
    let selector: JobSelector
    let levels: [Level]

    init(_ name: String, _ spec: PolicySpec, created: Instant) {
        self.name = name
        self.spec = spec
        self.created = created
        kinds = Set(spec.kinds)
        selector = spec.selector
        let first = PolicySpec.Escalation(recipients: spec.recipients)
        levels = ([first] + spec.escalations).map {
            Level(wait: $0.wait, channel: $0.channel ?? spec.channel, recipients: $0.recipients)
        }
    }

    /// Whether `incident` matches the policy and has lasted at least as long as its threshold.
    package func matches(_ incident: Incident, at now: Instant) -> Bool {
        let topic = incident.topic
        guard kinds.contains(topic.kind) || topic.kind.impliedBy.map(kinds.contains) == true else {
            return false
        }
        guard topic.kind.isOfJob else { return true }
        let minimumDuration = [.tooLong: spec.longerThan, .late: spec.lateBy][topic.kind]
        if let minimumDuration, now < incident.since + minimumDuration { return false }
        return selector.matches(incident.candidate)
    }

    /// Whether to report one run's outcome; a failure only if successes are reported too.
    func wantsNotice(_ notice: Incident, at now: Instant, offset: ZoneOffset) -> Bool {
        if notice.topic.kind.needsAction, !kinds.contains(.succeeded) { return false }
        return matches(notice, at: now) && !isQuiet(about: notice, at: now, offset)
    }

    /// The levels to notify of `incident` now: the first, the next, or all as a reminder.
    func levelsDue(for incident: Incident, at now: Instant, offset: ZoneOffset) -> Range<Int>? {
        let due: Range<Int>
        if let progress = incident.progress[name] {
            let isReminder = progress.levels >= levels.count
            guard incident.closed == nil, incident.healthySince == nil, !incident.isPaused,
                let wait = isReminder ? spec.reminder : levels[progress.levels].wait
            else { return nil }
            let skipsWait = progress.isExpedited && !isReminder
            guard skipsWait || now >= progress.notifiedAt + wait else { return nil }
            due = isReminder ? levels.indices : progress.levels..<progress.levels + 1
        } else {
            guard needsFirstAlert(incident), !incident.mayBeRestart(at: now) else { return nil }
            due = 0..<1
        }
        return matches(incident, at: now) && !isQuiet(about: incident, at: now, offset) ? due : nil
    }

    /// The levels not yet notified of `incident`, and when they will be if nothing changes.
    func levelsAhead(
        for incident: Incident,
        at now: Instant,
        offset: ZoneOffset
    ) -> [(level: Level, at: Instant)] {
        let progress = incident.progress[name]
        // Outside quiet hours, a missing first alert means that another incident inhibits it.
        guard incident.healthySince == nil, !incident.isPaused, alerts(of: incident, at: now),
            progress != nil || isQuiet(about: incident, at: now, offset)
        else { return [] }
        var last = progress.flatMap { $0.isExpedited ? nil : $0.notifiedAt }
        return levels.dropFirst(max(0, progress?.levels ?? 0)).compactMap { level in
            var due = max(now, last?.advanced(by: level.wait) ?? now)
            // The search is bounded, since the job's and policy's quiet hours may fill the day.
            let limit = due + .seconds(2 * 86_400)
            while isQuiet(about: incident, at: due, offset) {
                guard due < limit else { return nil }
                due = Instant(unixSeconds: (due.unixSeconds / 60 + 1) * 60)
            }
            last = due
            return (level, due)
        }
    }

    /// Whether the policy has alerted on `incident`, or will once quiet hours and silences end.
    func alerts(of incident: Incident, at now: Instant) -> Bool {
        matches(incident, at: now) && (incident.progress[name] != nil || needsFirstAlert(incident))
    }

    /// Whether `incident` is worth alerting on: it has failed often enough, was more than a
    /// restart, and did not end before the policy was created.
    private func needsFirstAlert(_ incident: Incident) -> Bool {
        let kind = incident.topic.kind
        let failures = max(spec.failuresInARow, incident[.alertAfter].flatMap { Int($0) } ?? 1)
        if [.failed, .lost].contains(kind), incident.count < failures { return false }
        if let recovery = incident.healthySince, incident.mayBeRestart(at: recovery) {
            return false
        }
        // Single events and resolved problems count only if they are no older than the policy.
        let isPast = [.failed, .lost, .notStarted].contains(kind) || incident.healthySince != nil
        return !isPast || incident.last >= created
    }

    /// Whether `now` is in the quiet hours of the policy, or of the incident's job.
    private func isQuiet(about incident: Incident, at now: Instant, _ offset: ZoneOffset) -> Bool {
        func holds(_ hours: QuietHours?, in zone: String) -> Bool {
            hours?.contains(minute: (Int(now.unixSeconds) + offset(zone, now)) / 60 % 1_440) == true
        }
        return holds(spec.quiet, in: spec.timeZone)
            || holds(incident[.quiet].flatMap(QuietHours.init), in: incident[.quietZone] ?? "UTC")
    }
}

extension Incident {
    /// Whether the incident is about a member that has been down no longer than an upgrade takes.
    func mayBeRestart(at time: Instant) -> Bool {
        topic.kind == .nodeDown && topic.subject != Self.nodesSubject
            && since.duration(to: time) < .seconds(10)
    }
}
