// What is wrong now, and asking for quiet about it.

internal import API
internal import CommandTable
internal import Vocabulary

/// Commands about incidents and silences.
enum Incidents {
    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        session.print(
            try await session.api.list("/v1/incidents"),
            as: OutputFormat.titles("incident", by: "id"),
            under: ["INCIDENT", "KIND", "OF", "SINCE", "SILENCED BY", "REASON"],
            orSay: "No incident is open."
        ) {
            ["id", "kind", "subject"].map($0.text) + [
                session.times.absolute($0["since"]?.instant ?? .epoch),
                $0["silence"]?.text("by") ?? "", $0["facts"]?.text("reason") ?? "",
            ]
        }
        return .done
    }

    static func listSilences(_ session: Session) async throws(Failure) -> ExitCode {
        session.print(
            try await session.api.list("/v1/silences"),
            as: OutputFormat.titles("silence", by: "id"),
            under: ["SILENCE", "OF", "UNTIL", "BY", "REASON"],
            orSay: "Nothing is silenced."
        ) {
            [
                $0.text("id"), $0.text("subject") + $0.text("incident"),
                session.times.absolute($0["until"]?.instant ?? .epoch), $0.text("by"),
                $0.text("reason"),
            ]
        }
        return .done
    }

    static func acknowledge(_ session: Session) async throws(Failure) -> ExitCode {
        let id = session.invocation.argument("INCIDENT") ?? ""
        return try await quiet(
            "/v1/incidents/\(id.percentEncoded):acknowledge",
            [:],
            session
        )
    }

    static func silence(_ session: Session) async throws(Failure) -> ExitCode {
        try await quiet(
            "/v1/silences",
            ["subject": .of(session.invocation.argument("JOB"))],
            session
        )
    }

    private static func quiet(
        _ path: String,
        _ body: Value,
        _ session: Session
    ) async throws(Failure) -> ExitCode {
        let more = [
            "for": session.invocation.duration("for").map(DurationText.format),
            "reason": session.invocation.text("reason"),
        ]
        let (silence, _) = try await session.api.change(
            "POST",
            path,
            body: body.with(more.compactMapValues { $0.map(Value.string) })
        )
        let title = "silence/" + silence.text("id")
        session.report(
            "\(title) lasts until \(session.times.absolute(silence["until"]?.instant ?? .epoch))",
            revision: nil,
            object: silence,
            as: [title]
        )
        return .done
    }
}
