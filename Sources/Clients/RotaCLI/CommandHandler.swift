internal import CommandTable

/// Implements a group of related commands; an instance lasts for one invocation of `rota`.
protocol CommandHandler: Sendable {
    /// The invocation's arguments, settings, API client and output.
    var session: Session { get }
    init(session: Session)
}

extension CommandHandler {
    /// The arguments and options that the user gave.
    var given: Invocation { session.invocation }
    var api: APIClient { session.api }
    var format: OutputFormat { session.settings.format }
    var styler: Styler { session.settings.styler }
    var times: TimeText { session.times }
}
