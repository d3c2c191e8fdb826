// The last line that a failed run printed, which usually names the cause.

internal import API
internal import Vocabulary

/// Reads the end of a failed run's log for `rota why` and `rota timer show`.
struct LastLogLine: CommandHandler {
    private static let tailBytes = 4_096
    private static let shownBytes = 300
    /// Short, since the line is only an addition and the run's node may be down.
    private static let timeout = Duration.seconds(3)

    let session: Session

    /// Prints the last line of output of the unresolved failure in `attempts`, if there is one.
    func print(ofFailureIn attempts: [RunView]) async {
        guard let failed = attempts.unresolvedFailure else { return }
        let request = Endpoints.log(failed.id, query: LogQuery { $0.offset = -Self.tailBytes })
        let deadline = Deadline(Self.timeout, session.system.clock)
        // A log may have been deleted, and a run that never began has none.
        let body = await ifAvailable {
            try await api.bytes(request, preferring: nil, until: deadline)
        }
        for (entry, _) in LogResponse(body ?? []).entries.reversed() {
            guard case .line(let line) = entry, line.stream.known != .note,
                !line.content.text.allSatisfy(\.isWhitespace)
            else { continue }
            let text = line.content.text.withoutColours.truncated(to: Self.shownBytes).sanitized
            return session.printWrapped("log ends  \(text)\n", indent: 10)
        }
        guard body != nil, let note = await emptyLogNote(of: failed) else { return }
        session.printWrapped("log       \(note)\n", indent: 10)
    }

    /// Says that the command of a failed run has printed nothing, and where it has run.
    func emptyLogNote(of run: RunView) async -> String? {
        guard run.exit != nil, run.state.known.map(RunState.failures.contains) == true,
            let job = await ifAvailable({ try await session.job(run.job) }),
            case .shell(let task) = job.spec.read().task
        else { return nil }
        let command: String? =
            switch task.form {
            case .line(let line): line
            case .program(let words): words.map(\.shellQuoted).joined(separator: " ")
            case .script: nil
            }
        let what =
            command.map { "the command \($0.truncated(to: Self.shownBytes).quoted)" }
            ?? "the script"
        return "is empty: \(what) printed nothing on \(run.node), or sent its output elsewhere"
            .sanitized
    }
}

extension [RunView] {
    /// The last failed attempt that no successful attempt of its shard follows.
    var unresolvedFailure: RunView? {
        last { run in
            guard run.state.known.map(RunState.failures.contains) == true else { return false }
            let lastOfShard = last { $0.shard == run.shard }
            return lastOfShard?.state.known?.isSuccessful != true
        }
    }
}
