/// The reason for a run's end, and whether its work is confirmed to have stopped.
package struct RunEnding: Hashable, Sendable {
    /// The structured data that decisions use; releases up to 0.3.0 recorded only the message.
    package struct Details: Hashable, Sendable {
        package let reason: Reason
        /// Why the end is unconfirmed; `nil` if it is confirmed.
        package let unconfirmedEnd: UnconfirmedEnd?
    }

    /// For a run that is still open, or whose state needs no explanation.
    package static let unexplained = Self(legacyText: "")

    /// The sentence for people, and for members of earlier releases.
    package let text: String
    /// `nil` if the ending is ``unexplained``, or was recorded by an earlier release.
    package let details: Details?

    /// Creates an ending, which is confirmed unless there is an `unconfirmedEnd`.
    package init(_ reason: Reason?, unconfirmedEnd: UnconfirmedEnd? = nil) {
        text = reason?.text ?? ""
        details = reason.flatMap {
            $0.text.isEmpty ? nil : Details(reason: $0, unconfirmedEnd: unconfirmedEnd)
        }
    }

    /// An ending of which only the sentence was recorded.
    package init(legacyText: String) {
        text = legacyText
        details = nil
    }

    /// The message as a code with values; `nil` if the ending is ``unexplained``.
    package var reason: Reason? { details?.reason ?? LegacyEndings.reason(parsing: text) }

    /// Why the end is unconfirmed, if the ending's writer recorded that.
    package var unconfirmedEnd: UnconfirmedEnd? {
        guard let details else { return LegacyEndings.unconfirmedEnd(recordedIn: text) }
        return details.unconfirmedEnd
    }

    /// The outcome that a lost run's node reported after the run was closed, if any.
    package var lateState: RunState? {
        guard let note = details?.reason.values["note"].flatMap(Reason.init(decoding:)) else {
            return nil
        }
        // Several notes are nested pairs of `reason` and `note`; a late report is the first note.
        let first = note.values["reason"].flatMap(Reason.init(decoding:)) ?? note
        guard first.code == Reasons.endings.reportedLate.code else { return nil }
        return first.values["state"]?.string.flatMap(RunState.init)
    }

    package func adding(note: Reason?) -> Self {
        guard let note else { return self }
        return Self(reason?.adding(note: note) ?? note, unconfirmedEnd: unconfirmedEnd)
    }

    /// Returns a copy without the secrets that `mask` removes from a text.
    package func masked(by mask: (String) -> String) -> Self {
        guard let details else { return Self(legacyText: mask(text)) }
        return Self(details.reason.masked(by: mask), unconfirmedEnd: details.unconfirmedEnd)
    }

    /// Returns a copy with another message, such as a shortened one.
    ///
    /// If the message differs, the values are dropped, because they repeat what was removed.
    package func replacingText(with newText: String) -> Self {
        guard newText != text else { return self }
        return details == nil
            ? Self(legacyText: newText) : Self(.relaying(newText), unconfirmedEnd: unconfirmedEnd)
    }
}

extension RunEnding {
    /// Whether a planned stop of its worker ended the run, which may have done part of its work.
    ///
    /// Other `returned` runs are postponed, have not begun, or continue in their Pod.
    package var isInterruption: Bool { begins(with: Reasons.endings.workerStopped.code) }

    /// Whether the run was `returned` because its handler asked to be run again later.
    package var isPostponement: Bool { begins(with: Reasons.endings.postponed.code) }

    /// Whether the handler has stopped at `once`, because an earlier attempt has committed.
    package var isCommittedEarlier: Bool { begins(with: Reasons.endings.committedEarlier.code) }

    /// Whether Rota stopped the task, because the store or its node was away, and saw it stop.
    package var isStoppedInOutage: Bool { has(Reasons.endings.stoppedByRota.code) }

    /// Whether this is the report of a run that had already ended once, as lost.
    package var replacesLoss: Bool { has(Reasons.endings.reportedAfterLoss.code) }

    /// Whether Rota ended processes that were still running after the task's command had exited.
    package var hasEndedLeftovers: Bool {
        has(Reasons.endings.leftoverEnded.code) || has(Reasons.endings.leftoversEnded.code)
    }

    /// Whether the worker's build could not read the run's payload, and so has not acted on it.
    package var isPayloadUnreadable: Bool { begins(with: Reasons.endings.payloadUnreadable.code) }

    private func begins(with code: String) -> Bool { reason?.codes.first == code }
    private func has(_ code: String) -> Bool { details?.reason.codes.contains(code) == true }
}
