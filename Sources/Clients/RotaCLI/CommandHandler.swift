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

/// The implementation of a command, which exits with 0 unless it throws or returns another code.
struct Action: Sendable {
    let run: @Sendable (Session) async throws(Failure) -> ExitCode

    init(_ function: @escaping @Sendable (Session) async throws(Failure) -> Void) {
        run = { session async throws(Failure) in
            try await function(session)
            return .done
        }
    }

    init<Handler: CommandHandler>(
        _ method: @escaping @Sendable (Handler) -> () async throws(Failure) -> Void
    ) {
        run = { session async throws(Failure) in
            try await method(Handler(session: session))()
            return .done
        }
    }

    init<Handler: CommandHandler>(
        _ method: @escaping @Sendable (Handler) -> () async throws(Failure) -> ExitCode
    ) {
        run = { session async throws(Failure) in try await method(Handler(session: session))() }
    }
}
