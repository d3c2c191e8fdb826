// The commands for timers: one-off starts of a job, each with its own key, time and payload.

internal import CommandTable

extension RotaTable {
    static let timers: [Verb] = [
        Command(
            "timer set",
            "Schedule one run of a job, with its own time and payload",
            details:
                "The job's spec must have the timers field. An existing timer with the same key is "
                + "left unchanged, even if it has run or was cancelled.",
            arguments: [Timers.job, Timers.key],
            options: [
                Timers.delay, Timers.time.option, Timers.payload, StartCommands.parameter,
                Timers.replace,
                Timers.latest.option,
            ],
            examples: [Example("rota timer set cancel-order 4711 --in 30m")]
        ).handled(by: Timers.set),
        Command(
            "timer show",
            "Show a timer's state and runs",
            arguments: [Timers.job, Timers.key],
            examples: [Example("rota timer show cancel-order 4711")]
        ).handled(by: Timers.show),
        Command(
            "timer list",
            "List a job's timers, the failed ones first",
            arguments: [Timers.job],
            options: [Timers.state, limit],
            examples: [Example("rota timer list cancel-order --state waiting")]
        ).handled(by: Timers.list),
        Command(
            "timer cancel",
            "Cancel timers",
            details:
                "Exits with 5 if a timer has already started. Its run continues, but is not "
                + "retried. Cancelling a failed timer stops it being reported as a problem.",
            arguments: [Timers.job, Timers.keys],
            options: [Timers.cancelState, confirmed],
            examples: [
                "rota timer cancel cancel-order 4711": "Cancel the timer once the order is paid."
            ]
        ).handled(by: Timers.cancel),
        Command(
            "timer retry",
            "Retry timers that have failed or expired",
            arguments: [Timers.job, Timers.keys],
            options: [Timers.retryState],
            examples: [Example("rota timer retry cancel-order --state failed")]
        ).handled(by: Timers.retry),
    ]
}
