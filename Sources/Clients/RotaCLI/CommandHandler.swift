// The types that implement commands.

internal import CommandTable

/// A group of related commands, created for one session.
protocol CommandHandler: Sendable {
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
