// Why a run has ended, and whether its work is known to be over.

/// The reason for a run's end, and whether anybody has confirmed that its work has stopped.
package struct RunEnding: Hashable, Sendable {
    /// What decisions are based on; releases up to 0.3.0 recorded only the sentence.
    package struct Facts: Hashable, Sendable {
        package let reason: Reason
        /// `nil` if the end is proven.
        package let doubt: UnconfirmedEnd?
    }

    /// For a run that is still open, or whose state needs no explanation.
    package static let unexplained = Self(legacyText: "")

    /// The sentence for people, and for members of earlier releases.
    package let text: String
    /// `nil` if the ending is ``unexplained``, or was recorded by an earlier release.
    package let facts: Facts?

    /// An ending that is proven, unless there is a `doubt`.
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

    /// The doubt that the author of this ending has stated.
    package var doubt: UnconfirmedEnd? {
        if let facts { facts.doubt } else { LegacyEndings.doubt(notedIn: text) }
    }

    /// How a lost run has ended by its node's word, if that came after the takeover.
    package var lateState: RunState? {
        guard let note = facts?.reason.values["note"].flatMap(Reason.init(decoding:)) else {
            return nil
        }
        let first = note.values["reason"].flatMap(Reason.init(decoding:)) ?? note
        guard first.code == Reasons.endings.reportedLate.code else { return nil }
        return first.values["state"]?.string.flatMap(RunState.init)
    }

    /// The same ending with a further remark behind its reason.
    package func adding(note: Reason?) -> Self {
        guard let note else { return self }
        return Self(reason?.adding(note: note) ?? note, doubt: doubt)
    }

    /// The same ending with a sentence that was masked or shortened.
    ///
    /// If the sentence differs, the values are dropped, because they repeat what was removed.
    package func replacingText(with newText: String) -> Self {
        guard newText != text else { return self }
        return facts == nil ? Self(legacyText: newText) : Self(.relaying(newText), doubt: doubt)
    }
}
