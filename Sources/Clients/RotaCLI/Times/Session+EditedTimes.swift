// Interprets the dates and times that a user types in the `KEY=VALUE` edits of `job set`.
//
// `patch` holds the edited fields, and `spec` is the job's definition before the edit.

internal import Fields
internal import Manifests
internal import Vocabulary

extension Session {
    private static let zoneField = JobSpec.name(of: \.timeZone)
    private static let oneOffPrefix = "@at "

    /// Returns `patch` with words such as `monday` replaced by dates.
    ///
    /// As in `job add`, they are interpreted in the job's zone, or else in the user's.
    func resolvingTimes(in patch: Value, of spec: Value?) -> Value {
        let zone = (patch[Self.zoneField] ?? spec?[Self.zoneField])?.string
        var resolved: [String: Value] = [:]
        for field in [
            ScheduleRules.name(of: \.bounds.first), ScheduleRules.name(of: \.bounds.last),
        ] {
            resolved[field] = patch[field]?.string.map { .string(day($0, in: zone)) }
        }
        let reader = timeReader(in: zone)
        if let text = patch[JobSpec.scheduleField]?.string, text.hasPrefix(Self.oneOffPrefix),
            !SpecDocument.isSchedule(text, self),
            let time = reader.parse(
                String(text.trimmingPrefix(Self.oneOffPrefix)),
                looking: .forward
            )
        {
            resolved[JobSpec.scheduleField] = .string("\(Self.oneOffPrefix)\(time.toTheSecond)")
        }
        return patch.with(resolved)
    }

    /// Warns if `--zone` may have been meant for the schedule that `patch` sets.
    func warnOfDisplayZone(in patch: Value, of spec: Value?, named name: String) {
        let jobZone = spec?[Self.zoneField]?.string ?? "UTC"
        guard let zone = invocation.text(GlobalOption.zone), zone != jobZone,
            patch[Self.zoneField] == nil,
            let text = patch[JobSpec.scheduleField]?.string,
            JobEditing.dependsOnZone(schedule: text),
            !text.hasPrefix(Self.oneOffPrefix) || TimeReader.dependsOnZone(text)
        else { return }
        warn(
            "--zone only sets how times are shown; the job runs in \(jobZone.sanitized). To change "
                + "that: rota job set \(name) \(Self.zoneField)=\(zone.sanitized)"
        )
    }
}
