// Decides which nodes get a copy of a log, from what they say that they hold.

internal import LogSink
internal import Vocabulary

/// A node's answer to the question which of some logs it holds.
struct Holdings: Equatable, Sendable {
    var lengths: [RunID: LogLength] = [:]
    /// If the node is short of space, the time up to which it would remove a copy again at once.
    var fullThrough: Instant?
}

extension Holdings {
    var value: Value {
        let logs = lengths.map {
            Value.array([.string($0.text), .integer($1.end), .bool($1.isComplete)])
        }
        let time: Value = fullThrough.map { .integer($0.unixMilliseconds) } ?? .null
        return ["logs": .array(logs), "full_through": time]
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
        fullThrough = value["full_through"]?.integer.map { Instant(unixMilliseconds: $0) }
    }
}

/// What the other candidates for one origin's logs hold.
struct HolderSurvey {
    struct Decision: Equatable {
        /// How many more holders the log needs.
        var shortfall: Int
        /// The nodes to send it to; fewer than `shortfall` if no more can take it.
        var targets: [NodeName]
    }

    /// How many of the other candidates should hold each log.
    var wanted: Int
    /// The answers of the candidates that are staying, in the order of placement.
    var answers: [(node: NodeName, holdings: Holdings)]
    /// Whether a candidate that gave no answer may soon return with its logs.
    var awaitsCandidate = false

    func decide(_ run: RunID, length: LogLength, time: Instant) -> Decision {
        let lacking = answers.filter { $0.holdings.lengths[run]?.covers(length) != true }
        let shortfall = max(0, wanted - (answers.count - lacking.count))
        guard !awaitsCandidate else { return Decision(shortfall: shortfall, targets: []) }
        let able = lacking.filter { _, holdings in
            // A shorter copy that was closed for its age cannot be continued.
            holdings.lengths[run]?.isComplete != true
                && holdings.fullThrough.map { $0 < time } != false
        }
        return Decision(shortfall: shortfall, targets: able.prefix(shortfall).map(\.node))
    }
}
