// The reader of run endings that were recorded as an English sentence only.

/// Recovers facts from the sentences that releases up to 0.3.0 wrote about a run's end.
package enum LegacyEndings {
    private static let sentences = StoredSentences(of: Reasons.endings)

    /// The reason prefixes that runners wrote for lost runs whose processes they had ended
    /// themselves.
    private static let reasonsOfRunners = [
        "its node lost its session", "its node was stopped", "the runner of its node was ended",
        "the machine of its node was restarted",
    ]

    static func reason(saying text: String) -> Reason? {
        text.isEmpty ? nil : sentences.reason(saying: text)
    }

    /// Returns the unconfirmed end that a runner recorded in `text`, a run's reason or log line.
    package static func doubt(notedIn text: String) -> UnconfirmedEnd? {
        if text.contains("processes of this run did not end after KILL") { return .survivedKill }
        if text.contains("its handler has not confirmed the end") { return .handlerSilent }
        return text.contains("its server has not confirmed the end") ? .serverSilent : nil
    }

    /// Infers from a run's reason `text` whether its end is unconfirmed; `task` is `nil` if the job
    /// is gone.
    static func doubt(ofReason text: String, isLost: Bool, task: TaskSpec?) -> UnconfirmedEnd? {
        if let noted = doubt(notedIn: text) { return noted }
        guard isLost, !text.contains("its handler has stopped"), !text.hasPrefix("not started"),
            !text.contains("has given it up")
        else { return nil }
        if task?.app != nil || text.hasPrefix("its worker") { return .handlerSilent }
        return task != nil && reasonsOfRunners.contains(where: text.hasPrefix) ? nil : .nodeSilent
    }
}
