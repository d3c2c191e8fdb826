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
        let spelled =
            name.instance.isEmpty ? name.base : ifValid { try name.expanding("%p@%I") } ?? name.base
        var it = Translation(source, title: name.text, name: ForeignName.slug(spelled))
        UnsupportedSettings.recordDefaults(&it)
        for (section, unit) in [("", name), ("service.", service)] {
            it.map(section + "Unit.Description", as: "description") { text in
                .of(ifValid { try unit.expanding(text.scalar ?? "") } ?? text.scalar)
            }
            it.ignore([section + "Install"], "a job is enabled unless it is paused")
        }
        it.markMapped("Timer.Unit", to: "shell")
        it.pause(if: it["enabled"] == false, by: "enabled")
        readTimingOptions(&it)
        readSchedule(&it, of: name)
        SystemdService.read(&it, of: service)
        return it.finished()
    }

    private static func readTimingOptions(_ it: inout Translation) {
        it.map(catchUp: "Timer.Persistent", as: "latest")
        // If a timer elapses during a run, systemd starts the service again right after that run.
        it.set("overlap", "queue")
        it.map("Timer.DeferReactivation", as: "overlap") { $0.isOn ? "forbid" : "queue" }
        it.map("Timer.RandomizedDelaySec", as: "jitter", Quantity.duration)
        it.markMapped("Timer.FixedRandomDelay", to: "jitter")
        if (it.job.spec.duration("jitter") ?? .zero) > ScheduleRules.jitterLimit {
            it.set("jitter", .string(DurationText.format(ScheduleRules.jitterLimit)))
            it.markChanged(
                "Timer.RandomizedDelaySec",
                .timing,
                "Rota limits the random delay to one day"
            )
        }
        it.ignore(["Timer.AccuracySec"], "Rota does not shift start times to save power")
        it.ignore(["Timer.RemainAfterElapse"], "a job stays until it is deleted")
        it.markLost(
            ifOn: ["Timer.WakeSystem"],
            .timing,
            "Rota does not wake a suspended node to run the job"
        )
        it.markLost(
            ifOn: ["Timer.OnClockChange", "Timer.OnTimezoneChange"],
            .timing,
            "clock and time zone changes do not start jobs"
        )
    }

    private static func readSchedule(_ it: inout Translation, of unit: UnitName) {
        let events = readEvents(&it, of: unit)
        let periods = spans(at: "Timer.OnUnitActiveSec", &it)
        let delays = spans(at: "Timer.OnUnitInactiveSec", &it)
        let schedules = events + (periods + delays).map { "@every " + $0 }
        if schedules.count > 1 {
            it.set("schedule", .of(schedules))
            it.markLost(
                ["Timer.OnUnitActiveSec", "Timer.OnUnitInactiveSec"],
                .timing,
                "combined with another schedule, the interval is not counted from the last run"
            )
        } else if let delay = delays.first {
            it.set(fixedDelay: delay)
            it.markMapped("Timer.OnUnitInactiveSec", to: SpecPath.cooldown)
        } else if let schedule = schedules.first {
            it.set("schedule", .string(schedule))
        } else if it.job.refusal == nil {
            it.refuse(
                "Timer.OnCalendar",
                """
                this is missing; the job needs a schedule, because a cluster has no boot time to \
                count from
                """
            )
        }
        let boots = ["Timer.OnBootSec", "Timer.OnStartupSec", "Timer.OnActiveSec"]
        if events.isEmpty {
            it.ignore(boots, "in Rota, an interval starts without a first trigger such as a boot")
        } else {
            it.markLost(boots, .timing, "the job starts only on its schedule, not after a boot")
        }
    }

    /// Returns the `OnCalendar` lines as cron expressions, and sets the job's time zone from them.
    private static func readEvents(_ it: inout Translation, of unit: UnitName) -> [String] {
        var found: [(cron: String, zone: String?)] = []
        it.map("Timer.OnCalendar", as: "schedule") { events in
            for event in events.allStrings {
                found.append(try SystemdTime.schedule(unit.expanding(event)))
            }
            return .null
        }
        if Set(found.map(\.zone)).count > 1 {
            it.refuse("Timer.OnCalendar", "a job can have only one time zone")
        } else if let zone = found.first?.zone {
            it.set(SpecPath.timeZone, .string(zone))
        }
        return found.map(\.cron)
    }

    /// The durations set at `path`, in Rota's notation; also marks that setting as imported.
    private static func spans(at path: String, _ it: inout Translation) -> [String] {
        var found: [String] = []
        it.map(path, as: "schedule") { lines in
            found = try (lines.array ?? []).map(Quantity.duration).compactMap(\.string)
            return .null
        }
        return found
    }
}
