// The commands for chains of dependent jobs, backfills of past scheduled times, and approvals.

internal import CommandTable

extension RotaTable {
    static let flows: [Verb] = [
        Command(
            "job graph",
            "Draw a job's upstream and downstream jobs",
            details:
                "Shows each job's state for the chain's latest scheduled time. Besides the usual "
                + "formats, -o takes text, dot and svg.",
            arguments: [Noun.job.argument("Any job of the graph")],
            options: [Chains.scheduledTime.option],
            examples: ["rota job graph extract -o svg": "Draw the graph as an SVG image."]
        ).handled(by: Chains.graph),
        Command(
            "run tree",
            "Show the state of a run's whole chain, for the same scheduled time",
            arguments: [runID],
            examples: [Example("rota run tree 01JD8ZQ4V0000000000000000A")]
        ).handled(by: Chains.tree),
        Command(
            "run mark",
            "Manually mark a run as succeeded or skipped",
            details:
                "Downstream jobs then continue. Your name is kept in the run and the audit log.",
            arguments: [runID, Repairs.outcome],
            options: [Chains.reason, Repairs.result, Repairs.job, Repairs.force],
            examples: [Example("rota run mark etl/load succeeded --set rows=1200")]
        ).handled(by: Repairs.mark),
        Command.list("backfill", "List the backfills of the last 30 days", options: [Backfills.job])
            .handled(by: Backfills.list),
        Command(
            "backfill show",
            "Show a backfill's progress for each scheduled time",
            arguments: [Backfills.id],
            options: [Backfills.wait, StartCommands.timeout],
            examples: [Example("rota backfill show 5f0c9a41d2 --wait")]
        ).handled(by: Backfills.show),
        Command(
            "backfill cancel",
            "Stop a backfill from starting any more scheduled times",
            details: "Scheduled times that have already started run through their whole chain.",
            arguments: [Backfills.id],
            options: [confirmed],
            examples: [Example("rota backfill cancel 5f0c9a41d2")]
        ).handled(by: Backfills.cancel),
        approvalCommand(
            "approve",
            "Approve a run that is waiting for approval, so that it succeeds"
        ),
        approvalCommand("refuse", "Refuse a run that is waiting for approval, so that it fails"),
    ]

    private static func approvalCommand(_ verb: String, _ summary: String) -> Verb {
        Command(
            "run \(verb)",
            summary,
            arguments: [
                Noun.runOrJob(.waiting).argument(
                    "The run's id, or a job's name for its run awaiting approval"
                )
            ],
            options: [Chains.reason],
            examples: [Example("rota run \(verb) release/sign-off")]
        ).handled(by: Chains.decide)
    }
}
