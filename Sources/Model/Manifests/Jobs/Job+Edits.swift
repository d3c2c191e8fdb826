// Edits, pauses and resumes of a job, which record eras so that past scheduled times stay
// unchanged.

package import Vocabulary

extension Job {
    /// Returns the job with `newSpec` in effect after `instant`.
    ///
    /// Scheduled times up to and including `instant` keep the old schedule; later ones use the new
    /// one. A pause stays, unless it has expired by then.
    package func edited(with newSpec: JobSpec, at instant: Instant) -> Job {
        var job = self
        let isSameClock =
            newSpec.schedule == spec.schedule && newSpec.timeZone == spec.timeZone
            && newSpec.rules == spec.rules
        job.advance(to: instant)
        if !isSameClock { job.closeEra(until: instant, isPaused: job.pause != nil) }
        if newSpec.rules.jitter != spec.rules.jitter, let last = job.eras.indices.last {
            job.eras[last].keepsDelay = true
        }
        job.spec = newSpec
        return job
    }

    /// Returns the job paused from `instant` on; nothing that was due up to then is lost.
    ///
    /// Without an end, the pause lasts until the job is resumed. An already paused job runs again
    /// when both pauses have ended.
    package func paused(reason: String, until end: Instant? = nil, at instant: Instant) -> Job {
        paused(by: [Pause.Part(reason: reason, until: end)], at: instant)
    }

    /// Returns the job with more pauses; a duplicate pause lasts until the later of its two ends.
    package func paused(by added: [Pause.Part], at instant: Instant) -> Job {
        var job = self
        job.advance(to: instant)
        if job.pause == nil { job.closeEra(until: instant, isPaused: false) }
        var parts = job.pauseParts(after: instant)
        for part in added {
            guard let index = parts.firstIndex(where: part.isSame) else {
                parts.append(part)
                continue
            }
            if parts[index].until ?? .endOfTime < part.until ?? .endOfTime {
                parts[index].until = part.until
            }
        }
        job.pause = Pause(parts, since: job.pause?.since ?? instant)
        return job
    }

    /// Returns the job with one owner's pause added or removed; other pauses are unchanged.
    package func setting(_ part: Pause.Part, to isPaused: Bool, at instant: Instant) -> Job {
        guard isPaused else {
            return isHeld(by: part.owner) ? released(by: part.owner, at: instant) : self
        }
        return pause?.parts.contains(part) == true ? self : paused(by: [part], at: instant)
    }

    /// Whether `owner` has a present or a planned pause.
    package func isHeld(by owner: Pause.Owner) -> Bool {
        pause?.isHeld(by: owner) == true || plannedPauses.contains { $0.isHeld(by: owner) }
    }

    /// The job without the present and planned pauses of `owner`.
    package func released(by owner: Pause.Owner, at instant: Instant) -> Job {
        var job = resumed(at: instant) { $0.owner == owner }
        job.plannedPauses.removeAll { $0.isHeld(by: owner) }
        return job
    }

    /// Returns the job with a future `pause`, which replaces any with the same start and reason.
    package func planning(_ pause: Pause, at instant: Instant) -> Job {
        var job = self
        job.advance(to: instant)
        job.plannedPauses.removeAll { $0.since == pause.since && $0.reason == pause.reason }
        job.plannedPauses = (job.plannedPauses + [pause]).sorted { $0.since < $1.since }
        return job
    }

    /// Returns the job without the planned pauses that have not begun by `instant`.
    ///
    /// If `reason` or `start` is given, only the pauses that match are removed.
    package func withoutPlannedPauses(
        for reason: String?,
        from start: Instant? = nil,
        at instant: Instant
    ) -> Job {
        var job = self
        job.advance(to: instant)
        job.plannedPauses.removeAll {
            $0.reason == reason ?? $0.reason && $0.since == start ?? $0.since
        }
        return job
    }

    /// Returns the job resumed; times that were due during the pause stay skipped.
    ///
    /// A `reason` ends only the matching pause, and others keep the job paused; `nil` ends all.
    package func resumed(from reason: String? = nil, at instant: Instant) -> Job {
        resumed(at: instant) { reason.map($0.hasReason) ?? true }
    }

    private func resumed(at instant: Instant, ending isEnded: (Pause.Part) -> Bool) -> Job {
        var job = self
        job.advance(to: instant)
        guard let pause = job.pause else { return job }
        let rest = job.pauseParts(after: instant).filter { !isEnded($0) }
        if rest.isEmpty { job.closeEra(until: instant, isPaused: true) }
        job.pause = rest.isEmpty ? nil : Pause(rest, since: pause.since)
        return job
    }

    private func pauseParts(after instant: Instant) -> [Pause.Part] {
        pause?.parts.filter { $0.until ?? .endOfTime > instant } ?? []
    }

    /// Begins and ends the pauses that are due by `instant`, each as of its own time.
    private mutating func advance(to instant: Instant) {
        let begun = plannedPauses.filter { $0.since <= instant }.map(\.begun)
        plannedPauses.removeAll { $0.since <= instant }
        for pause in begun {
            self = paused(by: pause.parts, at: pause.since)
        }
        endPauseIfOver(by: instant)
    }

    /// Ends an expired pause as of its own end time, not that of the edit that notices it.
    private mutating func endPauseIfOver(by instant: Instant) {
        guard let end = pause?.until, end <= instant else { return }
        closeEra(until: end, isPaused: true)
        pause = nil
    }

    /// Records that the current schedule applied up to `instant`.
    ///
    /// An edit dated before the previous one (clock skew between masters) adds nothing, so that
    /// recorded history never changes.
    private mutating func closeEra(until instant: Instant, isPaused: Bool) {
        if let last = eras.last {
            guard last.until < instant else { return }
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
                until: instant
            )
        )
        guard eras.count > JobSpec.eraLimit else { return }
        let needed = jitterChanges.filter { $0.isPending(at: instant) }.map(\.former)
        eras.remove(at: eras.dropLast().firstIndex { !needed.contains($0) } ?? 0)
    }
}
