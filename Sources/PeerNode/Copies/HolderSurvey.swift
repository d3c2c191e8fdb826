// Decides which nodes get a copy of a log, from what they say that they hold.

internal import LogSink
internal import Vocabulary

/// A node's answer to the question which of some logs it holds.
struct Holdings: Equatable, Sendable {
    var lengths: [RunID: LogLength] = [:]
    /// If the node is short of space, the tenant and time up to which it would prune new copies.
    var cutoff: LogCutoff?
}

extension Holdings {
    var value: Value {
        let logs = lengths.map {
            Value.array([.string($0.text), .integer($1.end), .bool($1.isComplete)])
        }
        guard let cutoff else { return ["logs": .array(logs)] }
        return [
            "logs": .array(logs), "full_tenant": .string(cutoff.tenant),
            "full_through": .integer(cutoff.time.unixMilliseconds),
        ]
    }

    /// Parses the output of ``value``; returns `nil` for anything else.
    init?(_ value: Value) {
        guard let logs = value["logs"]?.array else { return nil }
        for log in logs {
            guard let parts = log.array, parts.count == 3, let run = parts[0].string,
                let end = parts[1].integer, let isComplete = parts[2].bool
            else { return nil }
            lengths[RunID(run)] = LogLength(end: end, isComplete: isComplete)
        }
        if let tenant = value["full_tenant"]?.string, let time = value["full_through"]?.integer {
            cutoff = LogCutoff(tenant: tenant, time: Instant(unixMilliseconds: time))
        }
    }
}

/// Which logs of one origin (the node that wrote them) other nodes already hold.
///
/// A candidate is a node that may store that origin's logs, and a holder is one that has a log.
struct HolderSurvey {
    struct Decision: Equatable {
        /// How many more holders the log needs.
        var shortfall: Int
        /// The nodes to send it to; fewer than `shortfall` if no more can take it.
        var targets: [NodeName]
    }

    /// How many of the other candidates should hold each log.
    var wanted: Int
    /// The answers of the candidates that are not shutting down, the most preferred first.
    var answers: [(node: NodeName, holdings: Holdings)]
    /// Whether a candidate that gave no answer may soon return with its logs.
    var awaitsCandidate = false

    /// Picks the nodes that get the log of `run`; without a `tenant`, lack of space is ignored.
    func decide(_ run: RunID, length: LogLength, time: Instant, tenant: String?) -> Decision {
        let lacking = answers.filter { $0.holdings.lengths[run]?.covers(length) != true }
        let shortfall = max(0, wanted - (answers.count - lacking.count))
        guard !awaitsCandidate else { return Decision(shortfall: shortfall, targets: []) }
        let able = lacking.filter { _, holdings in
            let wouldPrune = holdings.cutoff.map { $0.tenant == tenant && time <= $0.time } ?? false
            // A shorter copy that was closed for its age cannot be continued.
            return holdings.lengths[run]?.isComplete != true && !wouldPrune
        }
        return Decision(shortfall: shortfall, targets: able.prefix(shortfall).map(\.node))
    }
}
