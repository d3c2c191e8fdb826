// The commands that `rota why` suggests for a job and scheduled time.

internal import API
internal import Vocabulary

extension WhyFacts {
    /// The command that backfills a scheduled time that has not run.
    var backfill: VerdictView.Remedy {
        .init(.backfill, backfillCommand, Reasons.remedies.runAfterAll())
    }

    /// The command that backfills a scheduled time that may already have run.
    var backfillAgain: VerdictView.Remedy {
        .init(.backfillAgain, backfillCommand + " --again", Reasons.remedies.runOnceMore())
    }

    /// The command that applies `change`, such as `overlap=queue`, to the job.
    func setting(_ change: String, _ effect: Reason) -> VerdictView.Remedy {
        .init(.edit, "rota job set \(name) \(change)", effect)
    }

    /// The command that removes a job whose declaration and handler are gone from the code.
    var removing: VerdictView.Remedy {
        .init(.look, "rota job rm \(name)", Reasons.remedies.removeUndeclared())
    }

    /// The command that resumes the job; with `--planned` if it is not paused yet but will be.
    func resuming(_ effect: Reason? = nil) -> VerdictView.Remedy {
        guard !job.isPaused(at: now), job.plannedPauses.contains(where: { $0.since > now }) else {
            return .init(.resume, "rota job resume \(name)", effect)
        }
        return .init(.look, "rota job resume \(name) --planned", effect)
    }

    /// The command that ends the pause and continues the chains that stopped at this job.
    var continuing: VerdictView.Remedy {
        .init(.retry, "rota job resume \(name) --continue", Reasons.remedies.continueHeldSteps())
    }

    private var backfillCommand: String { "rota job backfill \(name) --from \(at) --to \(at)" }
}
