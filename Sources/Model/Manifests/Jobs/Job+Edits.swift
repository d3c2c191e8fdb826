// Edits, pauses and resumes of a job, which record each past schedule and pause (an era) so that
// past scheduled times stay unchanged.

package import Vocabulary

extension Job {
    /// Returns the job with `newSpec` in effect after `time`.
    ///
    /// Scheduled times up to and including `time` keep the old schedule; later ones use the new
    /// one. A pause stays, unless it has expired by then.
    package func edited(with newSpec: JobSpec, at time: Instant) -> Job {
        var job = advanced(to: time)
        let isSameSchedule =
            newSpec.schedule == spec.schedule && newSpec.timeZone == spec.timeZone
            && newSpec.rules == spec.rules
        if !isSameSchedule { job.closeEra(until: time, isPaused: job.pause != nil) }
        if newSpec.rules.jitter != spec.rules.jitter, let last = job.eras.indices.last {
            job.eras[last].keepsDelay = true  // Its times keep the delays of the old jitter.
        }
        // Forget the times that were decided ahead once they are too old to be caught up.
        let window = max(spec.catchUpWindow, newSpec.catchUpWindow)
        job.decidedAhead.removeAll { $0.through + window < time }
        job.spec = newSpec
        return job
    }

    /// Returns the job paused from `time` on; nothing that was due up to then is lost.
    ///
    /// Without an end, the pause lasts until the job is resumed. An already paused job runs again
    /// when both pauses have ended.
    package func paused(reason: String, until end: Instant? = nil, at time: Instant) -> Job {
        paused(by: [Pause.Part(reason: reason, until: end)], at: time)
    }

    /// Returns the job with more pauses; a duplicate pause lasts until the later of its two ends.
    package func paused(by added: [Pause.Part], at time: Instant) -> Job {
        var job = advanced(to: time)
        if job.pause == nil { job.closeEra(until: time, isPaused: false) }
        var parts = job.pauseParts(after: time)
        for part in added {
            guard let index = parts.firstIndex(where: part.isSame) else {
                parts.append(part)
                continue
            }
            let endsLater = (part.until ?? .endOfTime) > (parts[index].until ?? .endOfTime)
            if endsLater { parts[index].until = part.until }
        }
        job.pause = Pause(parts, since: job.pause?.since ?? time)
        return job
    }

    /// Returns the job with the pause of one owner (such as a user or app) added or removed.
    package func setting(_ part: Pause.Part, to isPaused: Bool, at time: Instant) -> Job {
        guard isPaused else {
            return isHeld(by: part.owner) ? released(by: part.owner, at: time) : self
        }
        return pause?.parts.contains(part) == true ? self : paused(by: [part], at: time)
    }

    /// Whether `owner` has a present or a planned pause.
    package func isHeld(by owner: Pause.Owner) -> Bool {
        pause?.isHeld(by: owner) == true || plannedPauses.contains { $0.isHeld(by: owner) }
    }

    /// The job without the present and planned pauses of `owner`.
    package func released(by owner: Pause.Owner, at time: Instant) -> Job {
        var job = resumed(at: time) { $0.owner == owner }
        job.plannedPauses.removeAll { $0.isHeld(by: owner) }
        return job
    }

    /// Returns the job with a future `pause`, which replaces any with the same start and reason.
    package func planning(_ pause: Pause, at time: Instant) -> Job {
        var job = advanced(to: time)
        job.plannedPauses.removeAll { $0.since == pause.since && $0.reason == pause.reason }
        job.plannedPauses = (job.plannedPauses + [pause]).sorted { $0.since < $1.since }
        return job
    }

    /// Returns the job without the planned pauses that have not begun by `time`.
    ///
    /// If `reason` or `start` is given, only the pauses that match are removed.
    package func withoutPlannedPauses(
        for reason: String?,
        from start: Instant? = nil,
        at time: Instant
    ) -> Job {
        var job = advanced(to: time)
        job.plannedPauses.removeAll {
            reason.isNil(or: $0.reason) && start.isNil(or: $0.since)
        }
        return job
    }

    /// Returns the job resumed; times that were due during the pause stay skipped.
    ///
    /// A `reason` ends only the matching pause, and others keep the job paused; `nil` ends all.
    package func resumed(from reason: String? = nil, at time: Instant) -> Job {
        resumed(at: time) { reason.map($0.hasReason) ?? true }
    }

    private func resumed(at time: Instant, ending isEnded: (Pause.Part) -> Bool) -> Job {
        var job = advanced(to: time)
        guard let pause = job.pause else { return job }
        let rest = job.pauseParts(after: time).filter { !isEnded($0) }
        if rest.isEmpty { job.closeEra(until: time, isPaused: true) }
        job.pause = rest.isEmpty ? nil : Pause(rest, since: pause.since)
        return job
    }

    private func pauseParts(after time: Instant) -> [Pause.Part] {
        pause?.parts.filter { ($0.until ?? .endOfTime) > time } ?? []
    }

    /// Returns the job with its pauses brought up to date at `time`.
    ///
    /// Planned pauses that are due begin, and an expired pause ends. Each change is recorded at the
    /// time for which it was planned, not at `time`.
    private func advanced(to time: Instant) -> Job {
        var job = self
        job.plannedPauses.removeAll { $0.since <= time }
        for pause in plannedPauses.filter({ $0.since <= time }).map(\.activated) {
            job = job.paused(by: pause.parts, at: pause.since)
        }
        guard let end = job.pause?.until, end <= time else { return job }
        job.closeEra(until: end, isPaused: true)
        job.pause = nil
        return job
    }

    /// Records that the current schedule applied up to `time`.
    ///
    /// An edit dated before the previous one (clock skew between masters) adds nothing, so that
    /// recorded history never changes.
    private mutating func closeEra(until time: Instant, isPaused: Bool) {
        if let last = eras.last {
            guard last.until < time else { return }
            // An era with the same settings is extended, by replacing it.
            if last.schedule == spec.schedule, last.timeZone == spec.timeZone,
                last.rules == spec.rules, last.isPaused == isPaused
            {
                eras.removeLast()
            }
        }
        eras.append(
            Era(
                schedule: spec.schedule,
                timeZone: spec.timeZone,
                rules: spec.rules,
                isPaused: isPaused,
                until: time
            )
        )
        guard eras.count > JobSpec.eraLimit else { return }
        // Drop the oldest era that no pending change of the jitter needs, or else the oldest.
        let needed = jitterChanges.filter { $0.isPending(at: time) }.map(\.former)
        eras.remove(at: eras.dropLast().firstIndex { !needed.contains($0) } ?? 0)
    }
}
