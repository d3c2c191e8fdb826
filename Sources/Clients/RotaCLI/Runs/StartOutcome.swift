// The outcome of a start that the command waited for.

internal import API
internal import Vocabulary

/// The final outcome of a start, after all its attempts.
enum StartOutcome {
    /// The last attempt of a single run.
    case run(Encoded<RunView>)
    /// The graph of the start's shards or downstream jobs.
    case chain(Encoded<GraphView>, wentWell: Bool)
    /// The start succeeded without a run; `words` is the message for the user.
    case nothingToRun(step: Value, words: String)

    var wentWell: Bool {
        switch self {
        case .run(let run): run.wentWell
        case .chain(_, let wentWell): wentWell
        case .nothingToRun: true
        }
    }

    /// Prints the outcome for humans immediately, or adds it to `report` for machine output.
    func tell(about job: String, to report: inout ChangeReport, _ session: Session) {
        let isForPeople = session.settings.format.isForPeople
        switch self {
        case .run(let run) where isForPeople:
            let lead = report.isOfOne ? "" : "job/\(job.plain) "
            Self.note(run.content, lead: lead, session)
        case .run(let run): report.add("", revision: nil, object: run.value, as: run.title)
        case .chain(let tree, _) where isForPeople || report.isOfOne: Chains.show(tree, session)
        case .chain(let tree, _):
            report.add("", revision: nil, object: tree.value, as: "job/\(job)")
        case .nothingToRun(let step, let words):
            report.add(words, revision: nil, object: step, as: "job/\(job)")
        }
    }

    private static func note(_ run: RunView, lead: String, _ session: Session) {
        let isGood = run.wentWell
        var line = session.settings.stderrStyler.apply(isGood ? .good : .bad, isGood ? "✓" : "✕")
        line += " \(lead)\(run.state.text.plain) in \(run.took)"
        if !isGood, run.exit != nil { line += ", \(run.exitWords.plain)" }
        session.note(line + (run.reason.isEmpty ? "" : ": \(run.reason.plain)"))
        if let doubt = EndInDoubt(run) { session.note(doubt.warning) }
    }
}
