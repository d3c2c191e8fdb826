// Why a run has ended, and whether its work is known to be over.

/// The reason for a run's end, and whether its work is confirmed to have stopped.
package struct RunEnding: Hashable, Sendable {
    /// The structured data that decisions use; releases up to 0.3.0 recorded only the message.
    package struct Facts: Hashable, Sendable {
        package let reason: Reason
        /// Why the end is unconfirmed; `nil` if it is confirmed.
        package let doubt: UnconfirmedEnd?
    }

    /// For a run that is still open, or whose state needs no explanation.
    package static let unexplained = Self(legacyText: "")

    /// The sentence for people, and for members of earlier releases.
    package let text: String
    /// `nil` if the ending is ``unexplained``, or was recorded by an earlier release.
    package let facts: Facts?

    /// Creates an ending, which is confirmed unless there is a `doubt`.
    package init(_ reason: Reason?, doubt: UnconfirmedEnd? = nil) {
        text = reason?.text ?? ""
        facts = reason.flatMap { $0.text.isEmpty ? nil : Facts(reason: $0, doubt: doubt) }
    }

    /// An ending of which only the sentence was recorded.
    package init(legacyText: String) {
        text = legacyText
        facts = nil
    }

    /// `nil` if the ending is ``unexplained``.
    package var reason: Reason? { facts?.reason ?? LegacyEndings.reason(saying: text) }

    /// Why the end is unconfirmed, if the ending's writer recorded that.
    package var doubt: UnconfirmedEnd? {
        if let facts { facts.doubt } else { LegacyEndings.doubt(notedIn: text) }
    }

    /// The outcome that a lost run's node reported after the takeover, if any.
    package var lateState: RunState? {
        guard let note = facts?.reason.values["note"].flatMap(Reason.init(decoding:)) else {
            return nil
        }
        let first = note.values["reason"].flatMap(Reason.init(decoding:)) ?? note
        guard first.code == Reasons.endings.reportedLate.code else { return nil }
        return first.values["state"]?.string.flatMap(RunState.init)
    }

    /// Returns a copy with `note` appended to its reason.
    package func adding(note: Reason?) -> Self {
        guard let note else { return self }
        return Self(reason?.adding(note: note) ?? note, doubt: doubt)
    }

    /// Returns a copy with a masked or shortened message.
    ///
    /// If the message differs, the values are dropped, because they repeat what was removed.
    package func replacingText(with newText: String) -> Self {
        guard newText != text else { return self }
        return facts == nil ? Self(legacyText: newText) : Self(.relaying(newText), doubt: doubt)
    }
}
