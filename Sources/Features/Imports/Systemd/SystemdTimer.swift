internal import Vocabulary

/// Translates a timer unit and its service into a job, recording differences in behavior.
///
/// - SeeAlso: systemd.timer(5).
enum SystemdTimer {
    /// Translates a timer; `source` holds its sections, its `service`, and whether it is `enabled`.
    static func translate(
        _ source: Value,
        named name: UnitName,
        starting service: UnitName
    ) -> ImportedJob {
        // An instance of a template unit is named `PREFIX@INSTANCE`, with the instance unescaped.
        let spelled =
            name.instance.isEmpty ? name.base : ifValid { try name.expanding("%p@%I") } ?? name.base
        var draft = Translation(source, title: name.text, name: ForeignName.slug(spelled))
        UnsupportedSettings.recordDefaults(&draft)
        for (section, unit) in [("", name), ("service.", service)] {
            draft.map(section + "Unit.Description", as: "description") { text in
                .of(ifValid { try unit.expanding(text.scalar ?? "") } ?? text.scalar)
            }
            draft.ignore([section + "Install"], "a job is enabled unless it is paused")
        }
        draft.markMapped("Timer.Unit", to: "shell")
        draft.pause(if: draft["enabled"] == false, by: "enabled")
        readTimingOptions(&draft)
        readSchedule(&draft, of: name)
        SystemdService.read(&draft, of: service)
        return draft.finished()
    }

    private static func readTimingOptions(_ draft: inout Translation) {
        draft.map(catchUp: "Timer.Persistent", as: "latest")
        // If a timer elapses during a run, systemd starts the service again right after that run.
        draft.set("overlap", "queue")
        draft.map("Timer.DeferReactivation", as: "overlap") { $0.isOn ? "forbid" : "queue" }
        draft.map("Timer.RandomizedDelaySec", as: "jitter", Quantity.duration)
        draft.markMapped("Timer.FixedRandomDelay", to: "jitter")
        if (draft.job.spec.duration("jitter") ?? .zero) > ScheduleRules.jitterLimit {
            draft.set("jitter", .string(DurationText.format(ScheduleRules.jitterLimit)))
            draft.markChanged(
                "Timer.RandomizedDelaySec",
                .timing,
                "Rota limits the random delay to one day"
            )
        }
        draft.ignore(["Timer.AccuracySec"], "Rota does not shift start times to save power")
        draft.ignore(["Timer.RemainAfterElapse"], "a job stays until it is deleted")
        draft.markLost(
            ifOn: ["Timer.WakeSystem"],
            .timing,
            "Rota does not wake a suspended node to run the job"
        )
        draft.markLost(
            ifOn: ["Timer.OnClockChange", "Timer.OnTimezoneChange"],
            .timing,
            "clock and time zone changes do not start jobs"
        )
    }

    private static func readSchedule(_ draft: inout Translation, of unit: UnitName) {
        let events = readEvents(&draft, of: unit)
        let periods = spans(at: "Timer.OnUnitActiveSec", &draft)
        let delays = spans(at: "Timer.OnUnitInactiveSec", &draft)
        let schedules = events + (periods + delays).map { "@every " + $0 }
        if schedules.count > 1 {
            draft.set("schedule", .of(schedules))
            draft.markLost(
                ["Timer.OnUnitActiveSec", "Timer.OnUnitInactiveSec"],
                .timing,
                "combined with another schedule, the interval is not counted from the last run"
            )
        } else if let delay = delays.first {
            draft.set(fixedDelay: delay)
            draft.markMapped("Timer.OnUnitInactiveSec", to: SpecPath.cooldown)
        } else if let schedule = schedules.first {
            draft.set("schedule", .string(schedule))
        } else if draft.job.refusal == nil {
            draft.refuse(
                "Timer.OnCalendar",
                """
                this is missing; the job needs a schedule, because a cluster has no boot time to \
                count from
                """
            )
        }
        let boots = ["Timer.OnBootSec", "Timer.OnStartupSec", "Timer.OnActiveSec"]
        if events.isEmpty {
            let reason = "in Rota, an interval starts without a first trigger such as a boot"
            draft.ignore(boots, reason)
        } else {
            draft.markLost(boots, .timing, "the job starts only on its schedule, not after a boot")
        }
    }

    /// Returns the `OnCalendar` lines as cron expressions, and sets the job's time zone from them.
    private static func readEvents(_ draft: inout Translation, of unit: UnitName) -> [String] {
        var found: [(cron: String, zone: String?)] = []
        draft.map("Timer.OnCalendar", as: "schedule") { events in
            for event in events.allStrings {
                found.append(try SystemdTime.schedule(unit.expanding(event)))
            }
            return .null  // Sets nothing; the caller combines all schedules.
        }
        if Set(found.map(\.zone)).count > 1 {
            draft.refuse("Timer.OnCalendar", "a job can have only one time zone")
        } else if let zone = found.first?.zone {
            draft.set(SpecPath.timeZone, .string(zone))
        }
        return found.map(\.cron)
    }

    /// The durations set at `path`, in Rota's notation; also marks that setting as imported.
    private static func spans(at path: String, _ draft: inout Translation) -> [String] {
        var found: [String] = []
        draft.map(path, as: "schedule") { lines in
            found = try (lines.array ?? []).map(Quantity.duration).compactMap(\.string)
            return .null  // Sets nothing; the caller combines all schedules.
        }
        return found
    }
}
