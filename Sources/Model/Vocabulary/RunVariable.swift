/// The built-in template variables, as opposed to parameters, results and secrets.
///
/// `instant` is the scheduled time, and `fence` the run's fencing token. `timer` and `payload` are
/// the key and data of the timer that caused the run.
package enum RunVariable: String, CaseIterable, Sendable {
    case job, tenant, run, instant, attempt, fence, shard, node
    case scheduledDay = "scheduled_day"
    case scheduledTime = "scheduled_time"
    case timeZone = "time_zone"
    case timer, payload

    /// The corresponding environment variable; `nil` for the payload, which is on standard input.
    package var variable: String? {
        switch self {
        case .job: "ROTA_JOB"
        case .tenant: "ROTA_TENANT"
        case .run: "ROTA_RUN_ID"
        case .instant: "ROTA_SCHEDULED_AT"
        case .attempt: "ROTA_ATTEMPT"
        case .fence: "ROTA_FENCE"
        case .shard: "ROTA_SHARD"
        case .node: "ROTA_NODE"
        case .scheduledDay: "ROTA_SCHEDULED_DAY"
        case .scheduledTime: "ROTA_SCHEDULED_TIME"
        case .timeZone: "ROTA_TIME_ZONE"
        case .timer: "ROTA_TIMER"
        case .payload: nil
        }
    }

    /// Whether the caller of a timer or a webhook chooses this variable's value.
    package var isTimerVariable: Bool { self == .timer || self == .payload }

    /// Whether release 0.3.0 refuses this variable in a message template.
    package var isNewInMessages: Bool { isTimerVariable || isLocalTime }

    /// Whether the variable depends on the job's time zone.
    var isLocalTime: Bool { [.scheduledDay, .scheduledTime, .timeZone].contains(self) }
}
