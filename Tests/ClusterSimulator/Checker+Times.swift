// When a job is due, as specified in docs/reference/details/schedules.md.

internal import Vocabulary

extension Checker {
    /// The starts that `spec` asks for in `(after, through]`, in milliseconds since 1970.
    ///
    /// Each scheduled time has one delay, whatever was edited, and so cannot be due twice.
    func due(_ spec: JobSpec, of history: JobEvidence, after: Int64, through: Int64) -> [Int64] {
        // A time before `after` may start within the range, so look back by the longest jitter.
        let longest = history.edits.map { $0.job?.spec.rules.jitter.milliseconds ?? 0 }.max() ?? 0
        return times(of: spec, after: after - longest, through: through)
            .filter { isAllowed($0, by: spec.rules) }
            .compactMap { start(of: $0, spec, history) }
            .filter { after < $0 && $0 <= through }
            .sorted()
    }

    private func times(of spec: JobSpec, after: Int64, through: Int64) -> [Int64] {
        var cron = spec.schedule.flatMap { SlowCron($0, zone: spec.timeZone) }
        cron?.clockChanges = spec.rules.clockChanges
        return cron?.due(after: after, through: through) ?? []
    }

    private func isAllowed(_ time: Int64, by rules: ScheduleRules) -> Bool {
        if case .instant(let first) = rules.bounds.first, time < first.unixMilliseconds {
            return false
        }
        if case .instant(let last) = rules.bounds.last, time > last.unixMilliseconds {
            return false
        }
        return rules.calendar == nil || !world.blackouts.contains { $0.contains(time) }
    }

    /// When the scheduled `time` starts, after its jitter.
    ///
    /// Returns `nil` for a time that had passed when the jitter was edited, and was not scheduled
    /// then.
    private func start(of time: Int64, _ spec: JobSpec, _ history: JobEvidence) -> Int64? {
        func delayed(by rules: ScheduleRules) -> Int64 {
            let span = UInt64(max(1, rules.jitter.milliseconds))
            return time + Int64(StableHash.of("\(history.uid.text)\0jitter") % span)
        }
        var rules = history.edits.first?.job?.spec.rules ?? spec.rules
        // For each former jitter: the start that it would give `time`, and when it ceased to apply.
        var earlier: [(start: Int64, through: Int64)] = []
        // Follow the edits that changed the jitter, until `rules` has the one that delays `time`.
        for (before, edit) in zip(history.edits, history.edits.dropFirst()) {
            guard edit.job?.spec.rules.jitter != rules.jitter, let former = before.job?.spec,
                let edited = edit.job?.spec.rules
            else { continue }
            let editedAt = edit.declaredAt.unixMilliseconds
            // A new jitter applies only to times more than a minute after its edit.
            if time > editedAt + .minutes(1) {
                earlier.append((delayed(by: rules), editedAt + .minutes(1)))
                rules = edited
                continue
            }
            // `time` had passed at this edit and its delay had not. It starts only if the former
            // schedule had it too.
            let isSameText = former.schedule == spec.schedule && former.timeZone == spec.timeZone
            if time <= editedAt, editedAt < delayed(by: rules), !isSameText,
                times(of: former, after: time - 1, through: time).isEmpty
            {
                return nil
            }
            break
        }
        let start = delayed(by: rules)
        // It must not fall on the start of an earlier time that has a longer delay.
        let mayCollide = earlier.contains { other in
            // The former jitter gives `time - difference` the same start. That can be a scheduled
            // time only if it is whole seconds away, and the former jitter still applied to it.
            let difference = other.start - start
            return difference.isMultiple(of: 1_000) && time - difference <= other.through
        }
        guard mayCollide, let last = earlier.last else { return start }
        // A shift of 1 to 997 ms takes it off the whole seconds on which it could collide.
        return start + 1 + last.through % 997
    }
}
