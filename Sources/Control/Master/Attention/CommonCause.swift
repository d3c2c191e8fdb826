// Decides which problems have the same cause; pure.

internal import Messages
internal import Vocabulary

/// The keys by which clients group problems.
enum CommonCause {
    /// The key of the incident about `topic`, and of those that it has caused.
    static func key(of topic: Incident.Topic) -> String {
        let tenant = topic.kind.subject == .member ? "" : topic.tenant
        return Message.id(of: [tenant, topic.kind.rawValue, topic.subject])
    }

    /// The key of the jobs that no node may run because of `obstacle`.
    static func key(obstacle: String) -> String { Message.id(of: ["obstacle", obstacle]) }

    /// The key of a failure; `nil` if only its exit status is known.
    ///
    /// Words with digits in the last line are ignored, since they are mostly times and ids.
    static func key(exit: ExitStatus?, reason: Reason?, lastLine: String?) -> String? {
        let words = (lastLine ?? "").split(whereSeparator: \.isWhitespace)
            .filter { $0.contains(where: \.isLetter) && !$0.contains(where: \.isNumber) }
        let detail = reason?.omitting(exit)?.text
        guard detail != nil || !words.isEmpty else { return nil }
        return Message.id(of: [exit?.description ?? "", detail ?? "", words.joined(separator: " ")])
    }
}

extension CurrentIncidents {
    /// The cause key of each incident that has one, by the incident's id.
    ///
    /// `failures` has the keys of failed runs. An incident that another has caused takes its key.
    func causeKeys(failures: [String: String]) -> [String: String] {
        let byTopic = Dictionary(entries.map { ($0.incident.topic, $0) }) { $1 }
        let causes = Set(entries.compactMap(\.incident.cause))
        var keys: [String: String] = [:]
        for entry in entries {
            var topic = entry.incident.topic
            // Follow the causes to their root; `seen` guards against a cycle.
            var seen: Set = [topic]
            while let cause = byTopic[topic]?.incident.cause, seen.insert(cause).inserted {
                topic = cause
            }
            let root = byTopic[topic]
            let obstacle = root?.ineligibility.map { CommonCause.key(obstacle: $0.text) }
            let failure = root.flatMap { failures[$0.incident.id] }
            let isCause =
                causes.contains(topic) || topic.kind == .noWorker || topic.kind == .nodeDown
            keys[entry.incident.id] =
                obstacle ?? failure ?? (isCause ? CommonCause.key(of: topic) : nil)
        }
        return keys
    }
}
