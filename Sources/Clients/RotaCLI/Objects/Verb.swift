// Pairs a command with its implementation.

internal import CommandTable

/// A command table entry and the action that implements it.
///
/// `run` receives the invocation's arguments, settings and API client as a ``Session``.
struct Verb: Sendable {
    let command: Command
    let run: @Sendable (Session) async throws(Failure) -> ExitCode
}

extension Command {
    /// Pairs the command with a function; the command exits with 0 unless that throws.
    func handled(by function: @escaping @Sendable (Session) async throws(Failure) -> Void) -> Verb {
        Verb(command: self) { session async throws(Failure) in
            try await function(session)
            return .done
        }
    }

    func handled<Handler: CommandHandler>(
        by method: @escaping @Sendable (Handler) -> () async throws(Failure) -> Void
    ) -> Verb {
        handled { session async throws(Failure) in try await method(Handler(session: session))() }
    }

    func handled<Handler: CommandHandler>(
        by method: @escaping @Sendable (Handler) -> () async throws(Failure) -> ExitCode
    ) -> Verb {
        Verb(command: self) { session async throws(Failure) in
            try await method(Handler(session: session))()
        }
    }
}

/// The verbs that every kind of object has, in the order of help.
package enum CommonVerb: String, CaseIterable, Sendable {
    case list, show, add, edit, set
    case remove = "rm"
}
