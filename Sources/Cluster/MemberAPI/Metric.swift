/// A family of samples that members export for Prometheus.
package enum Metric: String, CaseIterable, Sendable {
    case buildInfo = "rota_build_info"
    case revision = "rota_replica_revision"
    case members = "rota_members"
    case storeUp = "rota_store_up"
    case failures = "rota_activity_failures_total"
    case troubles = "rota_troubles"
    case timers = "rota_timers"
    case timerDelay = "rota_timer_delay_seconds"
    case deliveries = "rota_hook_deliveries_total"
    case lastSuccess = "rota_job_last_success_timestamp_seconds"
    case lastOutcome = "rota_job_last_outcome"
    case lastDuration = "rota_job_last_duration_seconds"
    case nextTime = "rota_job_next_timestamp_seconds"
    case omittedJobs = "rota_jobs_omitted"
    case requests = "rota_http_requests_total"
    case slots = "rota_slots"
    case usedSlots = "rota_slots_used"
    case activeRuns = "rota_runs_active"
    case endedRuns = "rota_runs_total"
    case waitingCompletions = "rota_completions_waiting"
    case endsLate = "rota_ends_late"
    case sessionLost = "rota_session_lost"
    case notifierWakes = "rota_courier_wakes_total"
    case jobs = "rota_jobs"
    case due = "rota_due"
    case catchingUp = "rota_catching_up"
    case claims = "rota_claims_total"
    case claimItems = "rota_claim_items_total"
    case lostClaims = "rota_claims_lost_total"
    case stagger = "rota_stagger_seconds"
    case draining = "rota_draining"
    case clockOff = "rota_clock_off"
    case diskFull = "rota_disk_full"
    case stale = "rota_stale"
    case spans = "rota_spans_total"
    case waitingSpans = "rota_spans_waiting"

    /// The most scheduled jobs that one scrape has metrics of.
    package static let jobLimit = 5_000

    package enum Kind: String, Sendable { case gauge, counter }

    /// The metric type, derived from the Prometheus rule that counter names end in `_total`.
    package var kind: Kind { rawValue.hasSuffix("_total") ? .counter : .gauge }

    package var help: String {
        switch self {
        case .buildInfo: "The running release."
        case .revision: "The revision of this member's job list."
        case .members: "Members by state."
        case .storeUp: "1 if the store responded in time during this scrape."
        case .failures:
            "Failed passes of background loops, failed calls to the store, and dropped log lines."
        case .troubles: "Open incidents; omitted if the store does not respond in time."
        case .timers: "Timers of each job, by state."
        case .timerDelay: "How long the oldest of a job's waiting timers has been due."
        case .deliveries: "Requests to each job's webhook at all members, by result."
        case .lastSuccess: "When each scheduled job last succeeded; 0 if no success is on record."
        case .lastOutcome: "1 for the outcome of each scheduled job's last run."
        case .lastDuration: "How long each scheduled job's last run took."
        case .nextTime: "When each scheduled job is next due; omitted if no time is planned."
        case .omittedJobs: "Scheduled jobs that this scrape leaves out because there are too many."
        case .requests: "HTTP responses by method and status."
        case .slots: "The number of slots that this node has for concurrent runs."
        case .usedSlots: "The number of runs that take one of this node's slots."
        case .activeRuns: "Runs in progress on this node."
        case .endedRuns: "Runs that ended here, by outcome."
        case .waitingCompletions: "Finished runs the store has not recorded yet."
        case .endsLate: "1 while a finished run has waited ten seconds or more to be recorded."
        case .sessionLost:
            "1 while the node cannot renew its store session, and so starts no runs."
        case .notifierWakes: "Timed wake-ups of this node's notifier, which sends alerts."
        case .jobs: "Jobs in this node's job list."
        case .due: "Due jobs and other pending starts, such as retries, not yet claimed."
        case .catchingUp: "Jobs whose missed runs wait to be caught up after on-time runs."
        case .claims: "Requests that this node sent to the store to claim due runs."
        case .claimItems:
            "Due jobs and other starts, such as retries, that this node tried to claim."
        case .lostClaims: "Due jobs and other starts that another node claimed first."
        case .stagger: "The delay between successive nodes' attempts to claim a run."
        case .draining: "1 while the node is draining and accepts no new runs."
        case .clockOff: "1 while the node claims no runs because its clock is off."
        case .diskFull: "1 while there is no disk space for run output."
        case .stale: "1 while the node claims no runs because its job list is stale."
        case .spans: "Spans that were sent to the collector, or dropped."
        case .waitingSpans: "Spans waiting to be sent to the collector."
        }
    }

    /// The names of its labels, in the order in which samples give their values.
    package var labels: [String] {
        switch self {
        case .buildInfo: ["role", "version"]
        case .members: ["state"]
        case .failures: ["activity"]
        case .troubles: ["tenant", "kind"]
        case .timers: ["tenant", "job", "state"]
        case .timerDelay, .lastSuccess, .lastDuration, .nextTime: ["tenant", "job"]
        case .lastOutcome: ["tenant", "job", "outcome"]
        case .deliveries: ["tenant", "job", "result"]
        case .requests: ["code", "method"]
        case .endedRuns, .spans: ["outcome"]
        default: []
        }
    }
}
