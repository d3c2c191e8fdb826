// The commands of timers.

internal import CommandTable

extension RotaTable {
    static let timers: [Command] = [
        Command(
            "timer set",
            "Have a job start once, at a time and with data of its own",
            details:
                "The job needs timers in its spec. A key that is there already stays as it "
                + "is, also if it has run or was cancelled.",
            arguments: [Timers.job, Timers.key],
            options: [
                Timers.delay, Timers.time.option, Timers.payload, StartCommands.parameter,
                Timers.replace,
                Timers.latest.option,
            ],
            examples: [Example("rota timer set cancel-order 4711 --in 30m", "")]
        ),
        Command(
            "timer show",
            "Show what has become of a timer",
            arguments: [Timers.job, Timers.key],
            examples: [Example("rota timer show cancel-order 4711", "")]
        ),
        Command(
            "timer list",
            "List a job's timers, the failed ones first",
            arguments: [Timers.job],
            options: [Timers.state, limit],
            examples: [Example("rota timer list cancel-order --state waiting", "")]
        ),
        Command(
            "timer cancel",
            "Keep timers from starting",
            details:
                "Exits with 5 if one has started. Its run goes on, and no further attempt "
                + "follows. Cancelling a failed timer takes it off the list of what is "
                + "wrong.",
            arguments: [Timers.job, Timers.keys],
            options: [Timers.cancelState, confirmed],
            examples: [Example("rota timer cancel cancel-order 4711", "The order is paid.")]
        ),
        Command(
            "timer retry",
            "Try timers again that have failed or expired",
            arguments: [Timers.job, Timers.keys],
            options: [Timers.retryState],
            examples: [Example("rota timer retry cancel-order --state failed", "")]
        ),
    ]
}
