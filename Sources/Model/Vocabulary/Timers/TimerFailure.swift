// Failure labels by which timers are grouped and filtered.

/// The reason why a timer has failed, has expired, or is being retried.
package struct TimerFailure: Equatable, Sendable {
    fileprivate static let labelLength = 100

    /// A short text that timers with the same problem share, such as `HTTP 429`.
    package let label: String
    package let message: String

    init(_ label: String, message: String? = nil) {
        self.label = label
        self.message = message ?? label
    }

    /// Labels a free-form `message` of the timer `key`.
    ///
    /// Words that contain a digit or the key become `*`, because they differ from timer to timer.
    init(message: String, of key: TimerKey) {
        let words = message.prefix { !$0.isNewline }.split(separator: " ").map { word in
            word.contains(where: \.isNumber) || String(word).containsWords(key.text) ? "*" : word
        }
        // A leading `*` is dropped, unless no other word would be left.
        let fromFirstWord = words.drop { $0 == "*" }.nonEmpty ?? words[...]
        let label = fromFirstWord.joined(separator: " ").sanitized
        self.init(String(label.prefix(Self.labelLength)), message: message)
    }

    /// Whether the label or the message contains `text` as whole words, ignoring case.
    ///
    /// After a leading `=`, the text must be the whole label.
    package func matches(_ text: String) -> Bool {
        guard !text.hasPrefix("=") else { return label == text.dropFirst() }
        // A number means a status, and not the same digits in a key or URL.
        guard !text.allSatisfy(\.isNumber) else { return label.containsWords(text) }
        return [label, message].contains { $0.lowercased().containsWords(text.lowercased()) }
    }
}

extension TimerRecord {
    /// Whether the task may have completed without a record here, before a restore or an upgrade.
    package var mayHaveCompleted: Bool {
        state == .failed
            && (mayHaveRun || refusal?.mayBeRepeat == true
                || run?.ending.reason?.code == Reasons.endings.openInBackup.code)
    }

    /// Whether the timer's next attempt is reserved for the build that set it, or a later one.
    package var waitsForOwnBuild: Bool { state == .waiting && buildFallback == .exhausted }

    /// Why the timer has not succeeded; `nil` if it is done, cancelled, or has not yet failed.
    package var failure: TimerFailure? {
        switch state {
        case .done, .cancelled: return nil
        case .expired where buildFallback == .exhausted:
            return TimerFailure("expired; waits for build \(plan.build)")
        case .expired: return TimerFailure("expired")
        case .waiting, .running, .failed: break
        }
        if let text = refusal?.reason.text {
            let label = "refused: \(text)".prefix(TimerFailure.labelLength)
            return TimerFailure(String(label), message: text)
        }
        let last = attempts.suffix(started).last { !$0.state.isOpen }  // Only in the current round.
        let isExplainedByLastAttempt = last?.finishedAt == at && last?.state != .lost
        if mayHaveCompleted, !isExplainedByLastAttempt {
            return TimerFailure("may have run before a restore")
        }
        if waitsForOwnBuild {
            return TimerFailure("waits for build \(plan.build)", message: last?.ending.text)
        }
        guard let last, !last.ending.isPostponement else { return nil }
        let message = last.ending.text.nonEmpty
        guard last.state == .failed else {
            return TimerFailure(last.state.rawValue, message: message)
        }
        // A successful status does not explain a failure, such as a body that did not match.
        if case .httpStatus(200...299) = last.exit,
            let detail = last.ending.reason?.omitting(last.exit)
        {
            return TimerFailure(message: detail.text, of: id.key)
        }
        if let exit = last.exit { return TimerFailure(exit.description, message: message) }
        return TimerFailure(message: message ?? last.state.rawValue, of: id.key)
    }
}

extension String {
    /// Whether `text` occurs with no letter or digit next to it: `exit 1` is not in `exit 12`.
    fileprivate func containsWords(_ text: String) -> Bool {
        // Only ASCII counts, because Chinese has no spaces between its words.
        func isInWord(_ character: Character?) -> Bool {
            character.map { $0.isASCII && ($0.isLetter || $0.isNumber) } ?? false
        }
        return ranges(of: text).contains {
            !isInWord(self[..<$0.lowerBound].last) && !isInWord(self[$0.upperBound...].first)
        }
    }
}
