/// Recovers facts from the sentences that releases up to 0.3.0 wrote about a run's end.
package enum LegacyEndings {
    private static let sentences = StoredSentences(of: Reasons.endings)

    /// The reason prefixes of lost runs whose processes their runner had ended itself.
    private static let runnerPrefixes = [
        "its node lost its session", "its node was stopped", "the runner of its node was ended",
        "the machine of its node was restarted",
    ]

    static func reason(parsing text: String) -> Reason? {
        text.isEmpty ? nil : sentences.reason(parsing: text)
    }

    /// Returns why a run's work may still be running, if its reason or log line `text` says so.
    package static func unconfirmedEnd(recordedIn text: String) -> UnconfirmedEnd? {
        if text.contains("processes of this run did not end after KILL") { return .survivedKill }
        if text.contains("its handler has not confirmed the end") { return .handlerSilent }
        return text.contains("its server has not confirmed the end") ? .serverSilent : nil
    }

    /// Infers from a run's reason whether its end is unconfirmed; a deleted job has no `task`.
    static func unconfirmedEnd(
        ofReason text: String,
        isLost: Bool,
        task: TaskSpec?
    ) -> UnconfirmedEnd? {
        if let recorded = unconfirmedEnd(recordedIn: text) { return recorded }
        // Only a lost run is in doubt, and not if it never started, was stopped or was given up.
        guard isLost, !text.contains("its handler has stopped"), !text.hasPrefix("not started"),
            !text.contains("has given it up")
        else { return nil }
        if task?.app != nil || text.hasPrefix("its worker") { return .handlerSilent }
        return task != nil && runnerPrefixes.contains(where: text.hasPrefix) ? nil : .nodeSilent
    }
}
