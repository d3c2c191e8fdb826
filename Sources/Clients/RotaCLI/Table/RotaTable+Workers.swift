// The commands for workers, the application processes that take runs from nodes.

internal import CommandTable

extension RotaTable {
    private static let app = Noun.app.argument("The application's name")
    private static let workerHost = Noun.host.argument("A host, or the full name of one worker")

    static let workers: [Verb] = [
        Command.list(
            "worker",
            "List workers and executors, by app",
            arguments: [Noun.app.argument("List only this app's workers", count: .optional)]
        ).handled(by: WorkerCommands.list),
        Command(
            "worker show",
            "Show one worker with its runs",
            arguments: [WorkerCommands.worker],
            examples: [Example("rota worker show web3/2117/8f3c")]
        ).handled(by: WorkerCommands.show),
        Command(
            "worker declarations",
            "Show which workers have declared which jobs, and the outcomes",
            details: RowFilter.help,
            arguments: [Noun.app.argument("Show only this app's declarations", count: .optional)],
            options: [RowFilter.option, RotaTable.limit],
            examples: [Example("rota worker declarations billing")]
        ).handled(by: WorkerCommands.declarations),
        Command(
            "worker pause",
            "Pause all jobs of an app",
            arguments: [app],
            examples: ["rota worker pause billing": "Pause the app; runs in progress continue."]
        ).handled(by: WorkerCommands.setPause),
        Command(
            "worker resume",
            "Resume a paused app",
            arguments: [app],
            examples: ["rota worker resume billing": "Jobs paused for another reason stay paused."]
        ).handled(by: WorkerCommands.setPause),
        Command(
            "worker drain",
            "Stop giving new runs to the workers on a host",
            arguments: [workerHost],
            examples: ["rota worker drain web3": "The workers finish their current runs."]
        ).handled(by: WorkerCommands.setDrain),
        Command(
            "worker undrain",
            "Offer runs to a drained host's workers again",
            arguments: [workerHost],
            examples: [Example("rota worker undrain web3")]
        ).handled(by: WorkerCommands.setDrain),
    ]
}
