internal import API
internal import Vocabulary

/// The final outcome of a start after all its attempts, which `--wait` and `--follow` print.
enum StartOutcome {
    /// The last attempt of a single run.
    case run(Encoded<RunView>)
    /// The states of several runs: the job's parallel shards, or the jobs that run after it.
    case chain(Encoded<GraphView>, wentWell: Bool)
    /// The start succeeded without a run; `step` is the job's status document, for machine output.
    case nothingToRun(step: Value, message: String)

    var wentWell: Bool {
        switch self {
        case .run(let run): run.wentWell
        case .chain(_, let wentWell): wentWell
        case .nothingToRun: true
        }
    }

    /// Prints the outcome for humans immediately, or adds it to `report` for machine output.
    func emit(about job: String, to report: inout ChangeReport, _ session: Session) {
        let isForPeople = session.settings.format.isForPeople
        switch self {
        case .run(let run) where isForPeople:
            let prefix = report.isSingle ? "" : "job/\(job.sanitized) "
            Self.printResult(run.content, prefix: prefix, session)
        case .run(let run): report.add("", object: run.value, as: run.title)
        case .chain(let tree, _) where isForPeople || report.isSingle:
            Chains(session: session).show(tree)
        case .chain(let tree, _):
            report.add("", object: tree.value, as: "job/\(job)")
        case .nothingToRun(let step, let message):
            report.add(message, object: step, as: "job/\(job)")
        }
    }

    private static func printResult(_ run: RunView, prefix: String, _ session: Session) {
        let isGood = run.wentWell
        var line = session.settings.stderrStyler.apply(isGood ? .good : .bad, isGood ? "✓" : "✕")
        line += " \(prefix)\(run.state.text.sanitized) in \(run.durationText)"
        let exit = isGood || run.exit == nil ? nil : run.exitText
        if let exit { line += ", \(exit.sanitized)" }
        if !run.reason.isEmpty, let reason = Reason.relaying(run.reason).omitting(exit: exit) {
            line += ": \(reason.text.sanitized)"
        }
        session.printNote(line)
        if let unconfirmed = UnconfirmedEndWarning(run) { session.printNote(unconfirmed.warning) }
    }
}
