// What an edit, a pause and its end leave behind: eras, so that no instant changes its meaning.

package import Vocabulary

extension Job {
    /// The job under `newSpec` from `instant` on.
    ///
    /// Instants up to and including `instant` keep the schedule they were due under; those after it
    /// have the new one's. A pause stays, unless it has run out by then.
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

    /// The job paused from `instant` on; nothing that was due up to it is lost.
    ///
    /// Without an end, the pause lasts until somebody ends it. A job that is paused already runs
    /// when both have ended.
    package func paused(reason: String, until end: Instant? = nil, at instant: Instant) -> Job {
        paused(by: [Pause.Part(reason: reason, until: end)], at: instant)
    }

    /// The job with further pauses; one that it has already lasts until the later of both ends.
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

    /// The job with or without the pause of one owner; all other pauses stay.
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

    /// The job with a `pause` that is to begin after `instant`; it replaces one of the same
    /// beginning and reason.
    package func planning(_ pause: Pause, at instant: Instant) -> Job {
        var job = self
        job.advance(to: instant)
        job.plannedPauses.removeAll { $0.since == pause.since && $0.reason == pause.reason }
        job.plannedPauses = (job.plannedPauses + [pause]).sorted { $0.since < $1.since }
        return job
    }

    /// The job without the pauses that have not begun by `instant`, or without those for `reason`.
    ///
    /// `start`: Only those that begin then.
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

    /// The job without its pause; what was due while it lasted stays skipped.
    ///
    /// `reason`: Ends only the pause that has it; others keep the job paused. `nil`: ends all.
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

    /// Has planned pauses begin, and pauses end, as if somebody had been there at their times.
    private mutating func advance(to instant: Instant) {
        let begun = plannedPauses.filter { $0.since <= instant }.map(\.begun)
        plannedPauses.removeAll { $0.since <= instant }
        for pause in begun {
            self = paused(by: pause.parts, at: pause.since)
        }
        endPauseIfOver(by: instant)
    }

    /// A pause that ran out before `instant` ended at its own end, not at the edit that sees it.
    private mutating func endPauseIfOver(by instant: Instant) {
        guard let end = pause?.until, end <= instant else { return }
        closeEra(until: end, isPaused: true)
        pause = nil
    }

    /// Records that everything up to `instant` went by the present schedule.
    ///
    /// An edit that claims to be older than the last one (two masters' clocks) adds nothing: what
    /// is recorded stays true.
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
