/// The monitored work that a node or master repeats for as long as it runs, by its name.
package enum BackgroundLoop: String, CaseIterable, Sendable {
    case certificates
    case clusterHold = "cluster-hold"
    case deliveries
    case drains
    case ephemeralNodes = "ephemeral-nodes"
    case forgottenRuns = "forgotten-runs"
    case jobList = "job-list"
    case keys
    case ledgerCheck = "ledger-check"
    case listedProblems = "listed-problems"
    case logCopies = "log-copies"
    case logRepair = "log-repair"
    case logRetention = "log-retention"
    case nodeProfile = "node-profile"
    case nodeStatus = "node-status"
    case nodeWatch = "node-watch"
    case healthScan = "patrol"
    case pings
    case podCleanup = "pod-cleanup"
    case podProbes = "pod-probes"
    case podTakeover = "pod-takeover"
    case prune
    case refusals
    case selfCheck = "self-check"
    case selfCheckWatch = "self-check-watch"
    case storeHealth = "store-health"
    case storeWatch = "store-watch"
    case timeZones = "time-zones"
    case traces
    case windows

    /// Whether its work grows with the data, so that a pass may take many minutes.
    package var isSlow: Bool { Self.slow.contains(self) }

    private static let slow: Set<Self> = [
        .ephemeralNodes, .keys, .logCopies, .logRepair, .logRetention, .podCleanup, .podProbes,
        .prune, .storeHealth, .timeZones, .traces,
    ]
}
