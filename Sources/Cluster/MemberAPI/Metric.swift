// The definitions of all metrics that members export.

/// A family of samples for Prometheus.
package enum Metric: String, CaseIterable, Sendable {
    case buildInfo = "rota_build_info"
    case revision = "rota_replica_revision"
    case members = "rota_members"
    case storeUp = "rota_store_up"
    case failures = "rota_activity_failures_total"
    case troubles = "rota_troubles"
    case timers = "rota_timers"
    case timerDelay = "rota_timer_delay_seconds"
    case requests = "rota_http_requests_total"
    case slots = "rota_slots"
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

    /// The Prometheus metric type.
    package enum Kind: String, Sendable { case gauge, counter }

    /// Which members export a metric.
    package enum Reporter: Sendable { case every, node, master }

    /// The metric type, derived from the Prometheus rule that counter names end in `_total`.
    package var kind: Kind { rawValue.hasSuffix("_total") ? .counter : .gauge }

    package var help: String {
        switch self {
        case .buildInfo: "The running release."
        case .revision: "The list's revision here."
        case .members: "Members by state."
        case .storeUp: "1 if the store has answered this scrape's read in time."
        case .failures: "Failed passes of background loops, and failed calls to the store."
        case .troubles: "Open incidents; left out if the store does not tell them in time."
        case .timers: "Timers that a job keeps, by state."
        case .timerDelay: "How long the oldest of a job's waiting timers has been due."
        case .requests: "Answers by method and status."
        case .slots: "Runs this node takes at once."
        case .activeRuns: "Runs under way here."
        case .endedRuns: "Runs that ended here, by outcome."
        case .waitingCompletions: "Finished runs the store has not recorded yet."
        case .endsLate: "1 while one of these has waited for ten seconds."
        case .sessionLost:
            "1 while the store does not renew its session, so that it starts nothing."
        case .notifierWakes: "How often its courier has woken by its timer."
        case .jobs: "Jobs in this node's list."
        case .due: "Jobs and triggers to be claimed."
        case .catchingUp: "Jobs with missed runs that wait behind on-time work."
        case .claims: "Claims sent to the store."
        case .claimItems: "Jobs and triggers in these claims."
        case .lostClaims: "Of these, taken by others."
        case .stagger: "How much later each next node tries."
        case .draining: "1 while no new runs are taken."
        case .clockOff: "1 while its clock keeps it out."
        case .diskFull: "1 while there is no room for output."
        case .stale: "1 while its old list keeps it out."
        case .spans: "Spans that were sent to the collector, or dropped."
        case .waitingSpans: "Spans that wait for the collector."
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
        case .timerDelay: ["tenant", "job"]
        case .requests: ["code", "method"]
        case .endedRuns, .spans: ["outcome"]
        case .revision, .storeUp, .slots, .activeRuns, .waitingCompletions, .endsLate, .sessionLost,
            .notifierWakes, .jobs, .due, .catchingUp, .claims, .claimItems, .lostClaims, .stagger,
            .draining,
            .clockOff, .diskFull, .stale, .waitingSpans:
            []
        }
    }

    package var reporter: Reporter {
        switch self {
        case .buildInfo, .revision, .members, .storeUp, .failures: .every
        case .troubles, .timers, .timerDelay, .requests: .master
        case .slots, .activeRuns, .endedRuns, .waitingCompletions, .endsLate, .sessionLost,
            .notifierWakes, .jobs,
            .due, .catchingUp, .claims, .claimItems, .lostClaims, .stagger, .draining, .clockOff,
            .diskFull, .stale, .spans, .waitingSpans:
            .node
        }
    }
}
