// The commands of chains, backfills and approvals.

internal import CommandTable

extension RotaTable {
    static let flows: [Command] = [
        Command(
            "job graph",
            "Draw the jobs before and after one",
            details: "Shows what became of the chain's newest instant. Besides the usual formats, "
                + "-o takes text, dot and svg.",
            arguments: [Argument("JOB", "Any job of the graph", from: Noun.job.source)],
            options: [Chains.scheduledTime.option],
            examples: [Example("rota job graph extract -o svg", "A picture.")]
        ),
        Command(
            "run tree",
            "Show what became of a run's instant in its whole chain",
            arguments: [runID],
            examples: [Example("rota run tree 01JD8ZQ4V0000000000000000A", "")]
        ),
        Command(
            "run mark",
            "Record that a step was done by hand",
            details: "The jobs after it go on. The audit log and the run say who did it.",
            arguments: [runID, Repairs.outcome],
            options: [Chains.reason, Repairs.result, Repairs.job, Repairs.force],
            examples: [Example("rota run mark etl/load succeeded --set rows=1200", "")]
        ),
        .list("backfill", "List the backfills of the last 30 days", options: [Backfills.job]),
        Command(
            "backfill show",
            "Show how far each instant of a backfill is",
            arguments: [Backfills.id],
            options: [Backfills.wait, StartCommands.timeout],
            examples: [Example("rota backfill show 5f0c9a41d2 --wait", "")]
        ),
        Command(
            "backfill cancel",
            "Take back the instants that have not begun",
            details: "An instant that has begun goes through its whole chain.",
            arguments: [Backfills.id],
            options: [confirmed],
            examples: [Example("rota backfill cancel 5f0c9a41d2", "")]
        ),
        approvalCommand("approve", "Let a run that waits for a person succeed"),
        approvalCommand("refuse", "Let a run that waits for a person fail"),
    ]

    private static func approvalCommand(_ verb: String, _ summary: String) -> Command {
        Command(
            "run \(verb)",
            summary,
            arguments: [
                Argument(
                    runID.name,
                    "The run's id, or a job's name for the run that waits",
                    from: Noun.runOrJob(.waiting).source
                )
            ],
            options: [Chains.reason],
            examples: [Example("rota run \(verb) release/sign-off", "")]
        )
    }
}
