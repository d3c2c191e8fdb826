// A job: what runs, when and where, and its policies for late, long, lost or overlapping runs.

/// A job as stored in the job list: the user's spec, plus the state that edits maintain.
package struct Job: Hashable, Sendable {
    package var spec: JobSpec
    package var pause: Pause?
    /// Pauses that had not begun at the last edit, the earliest first; each has an end.
    package var plannedPauses: [Pause] = []
    /// Schedules and pauses that were in force before the last edits, oldest first.
    ///
    /// The era that a time falls in decides whether it is scheduled, so a run that was due just
    /// before an edit is neither lost nor run under a later schedule. There are at most
    /// ``JobSpec/eraLimit``; the oldest are dropped, except for a pending ``JitterChange``.
    package var eras: [Era]
    package var links = JobLinks()
    /// Future times that were run or skipped while a clock was ahead, and must not start again.
    package var decidedAhead: [TimeRange] = []
    /// The name of the group of manifests with which `rota apply` manages this job, if any.
    package var applySet: String?

    package init(spec: JobSpec, pause: Pause? = nil, eras: [Era] = []) {
        self.spec = spec
        self.pause = pause
        self.eras = eras
    }
}

extension Job {
    package static let plannedPauseLimit = 8

    /// Returns the pause in force at `time`; a pause with an end expires just after `until`.
    ///
    /// If several apply, it returns the one that lasts longest.
    package func pause(at time: Instant) -> Pause? {
        Pause.inForce(pause, planned: plannedPauses, at: time)
    }

    /// Returns the end of the last pause begun by `time`, unless an edit has since cleared it.
    package func pauseEnd(by time: Instant) -> Instant? {
        ([pause?.until] + plannedPauses.filter { $0.since <= time }.map(\.activated.until))
            .compactMap(\.self).max()
    }
}

/// One past period of a job's schedule history, up to and including `until`.
package struct Era: Hashable, Sendable {
    /// The schedule in force; `nil` if nothing was due in this period.
    package var schedule: String?
    package var timeZone: String
    package var rules: ScheduleRules
    package var isPaused: Bool
    package var until: Instant
    /// Whether the era ended with an edit of the jitter, and its scheduled times keep the delays
    /// that the old jitter gave them.
    ///
    /// It is `false` for edits by releases up to 0.3.0, which gave those times the new jitter too.
    package var keepsDelay = false

    package init(
        schedule: String?,
        timeZone: String,
        rules: ScheduleRules = .standard,
        isPaused: Bool,
        until: Instant
    ) {
        self.schedule = schedule
        self.timeZone = timeZone
        self.rules = rules
        self.isPaused = isPaused
        self.until = until
    }
}

/// The user-written definition of a job.
package struct JobSpec: Hashable, Sendable {
    /// The size limits for user-written fields.
    package enum Limits {
        package static let descriptionBytes = 4_096
        package static let ownerBytes = 256
        package static let labelBytes = 128
    }

    package static let eraLimit = 8

    package var description = ""
    package var owner = ""
    package var labels: [String] = []
    /// The addresses to which a run's output is mailed, as in cron.
    package var mailTo: [String] = []
    /// Whether the user wrote `overlap: forbid` in a job that has timers.
    ///
    /// That policy does not apply to the runs of timers, so Rota warns about it. Since `forbid` is
    /// also the default, ``overlap`` alone cannot tell whether the user asked for it.
    package var forbidsOverlapOfTimers = false
    /// Cron text, `@every`, `@at`; `nil`: started only manually or by other jobs and timers.
    package var schedule: String?
    /// The IANA name of the schedule's time zone.
    package var timeZone = "UTC"
    package var rules = ScheduleRules.standard
    package var task: TaskSpec
    /// Where nodes find the secrets that the task is given, by name.
    package var secrets: [String: SecretReference] = [:]
    /// Whether placeholders such as `{{job}}` are always expanded in environment values, worker
    /// payloads and XXL-JOB's `param`.
    ///
    /// Otherwise such a string is expanded only if it uses a parameter, a result or a timer
    /// variable.
    package var fillsNames = false
    /// The time limit for the task; `nil` for none.
    package var timeout: Duration?
    /// The time between TERM and KILL.
    package var killGrace = Duration.seconds(10)
    package var retries = RetryPolicy()
    package var overlap = OverlapPolicy.forbid
    package var misfire = MisfirePolicy.latest
    /// A scheduled time counts as missed if it is older than this when a node processes it.
    package var startDeadline = Duration.seconds(60)
    /// Missed scheduled times older than this are never run.
    package var catchUpWindow = Duration.seconds(86_400)
    package var nodeLoss = NodeLossPolicy.lost
    package var storeLoss = StoreLossPolicy.hold
    package var selector = NodeSelector()
    /// The policy that decides which eligible node claims first.
    package var route = RoutePolicy.spread
    package var keep = Retention()
    package var alerts = JobAlerts()
    package var flow = FlowSpec()
    package var timers: TimerSpec?
    /// The job's webhook; if it is set, so is `timers`.
    package var hook: HookSpec?

    package init(task: TaskSpec, schedule: String? = nil) {
        self.task = task
        self.schedule = schedule
    }
}

/// What a run does.
///
/// It is indirect, so that copying a job retains one reference instead of each field of its task.
package indirect enum TaskSpec: Hashable, Sendable {
    case shell(ShellTask)
    case container(ContainerTask)
    case pod(PodTask)
    case http(HTTPTask)
    case sql(SQLTask)
    case approval(ApprovalTask)
    case message(MessageTask)
    case worker(WorkerTask)
    case executor(ExecutorTask)
    case ping(PingTask)
}

/// How one job restrains the alerts of all policies that select it.
package struct JobAlerts: Hashable, Sendable {
    /// How many runs in a row must fail before anybody is alerted.
    package var failuresInARow = 1
    /// The hours without alerts in the job's time zone, such as `22:00-07:00`.
    package var quiet: String?

    package init() {}
}

/// How often and how soon a failed run is tried again.
package struct RetryPolicy: Hashable, Sendable {
    package var limit = 0
    /// The first delay, which doubles up to `backoffLimit`; jitter shortens each by up to half.
    ///
    /// If the two are equal, the delay is fixed.
    package var backoff = Duration.seconds(1)
    package var backoffLimit = Duration.seconds(300)

    package init() {}

    /// How many retries are left once `used` of them have been made.
    package func remaining(after used: Int) -> Int { max(0, limit - used) }
}

/// What happens when a run is due while another run of the same job is running.
package enum OverlapPolicy: Hashable, Sendable {
    /// The new run is skipped, with its reason recorded.
    case forbid
    /// The new run waits for the old one; one may wait, further ones are skipped.
    case queue
    /// Runs may overlap, up to `limit`; `nil` means no limit.
    case allow(limit: Int?)
    /// The old run is killed, then the new one starts.
    case replace
}

/// The handling of scheduled times that no node started in time.
package enum MisfirePolicy: Hashable, Sendable {
    /// Only the newest missed time is run.
    case latest
    case skip
    /// Every missed time is run, oldest first, up to `limit`.
    case all(limit: Int)
}

/// The handling of a run whose node died.
package enum NodeLossPolicy: Hashable, Sendable {
    /// The run stays lost, preferring a missed run to a duplicate.
    case lost
    /// The run restarts elsewhere up to `limit` times, preferring a duplicate to a missed run.
    case retry(limit: Int)
    /// Like `lost`, and work that may have begun is not repeated for any other reason either.
    case never

    /// How many times a lost run is started again.
    package var limit: Int { if case .retry(let limit) = self { limit } else { 0 } }
}

/// The handling of scheduled times that are due while the store is unavailable.
package enum StoreLossPolicy: String, CaseIterable, Hashable, Sendable {
    /// They wait until the store is back; the misfire policy then applies to any that are too late.
    case hold
    case skip
}

/// Which nodes may run a job.
package struct NodeSelector: Hashable, Sendable {
    /// Every one of these must be among the node's tags, with the same value.
    package var tags: [String: String] = [:]
    /// The names of the allowed nodes; empty allows any.
    package var nodes: [NodeName] = []

    package init() {}

    package func matches(name: NodeName, tags present: [String: String]) -> Bool {
        (nodes.isEmpty || nodes.contains(name)) && tags.allSatisfy { present[$0.key] == $0.value }
    }
}

/// How much of a job's history is kept.
package struct Retention: Hashable, Sendable {
    /// For how many days a job's daily totals are kept, whatever its own settings.
    package static let daysOfTotals = 90

    package var runs = 100
    package var age = Duration.seconds(30 * 86_400)
    /// The log size limit per run, within which the head and the tail of the output are kept.
    package var logBytes = 1_048_576

    package init() {}
}
