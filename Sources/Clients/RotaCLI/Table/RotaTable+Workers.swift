// The commands of workers.

internal import CommandTable

extension RotaTable {
    private static let app = Argument("APP", "The application's name")
    private static let workerHost = Argument("HOST", "A host, or the whole name of one worker")

    static let workers: [Command] = [
        Command(
            "worker list",
            "List workers and executors, by app",
            arguments: [Argument("APP", "Only this app's", count: .optional)],
            examples: [Example("rota worker list", "")]
        ),
        Command(
            "worker pause",
            "Pause all jobs of an app",
            arguments: [app],
            examples: [Example("rota worker pause billing", "Runs under way go on.")]
        ),
        Command(
            "worker resume",
            "Take back the pause of an app",
            arguments: [app],
            examples: [Example("rota worker resume billing", "Other pauses of its jobs stay.")]
        ),
        Command(
            "worker drain",
            "Offer no more runs to the workers of a host",
            arguments: [workerHost],
            examples: [Example("rota worker drain web3", "They finish what they have.")]
        ),
        Command(
            "worker undrain",
            "Offer them runs again",
            arguments: [workerHost],
            examples: [Example("rota worker undrain web3", "")]
        ),
    ]
}
