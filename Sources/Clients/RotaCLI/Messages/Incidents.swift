// What is wrong now, and asking for quiet about it.

internal import API
internal import CommandTable
internal import Vocabulary

/// Commands about incidents and silences.
enum Incidents {
    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        session.print(
            try await session.api.list(Endpoints.incidents()),
            as: { "incident/\($0.id)" },
            under: ["INCIDENT", "KIND", "OF", "SINCE", "SILENCED BY", "REASON"],
            orSay: "No incident is open."
        ) { incident in
            [
                incident.id, incident.kind.text, incident.subject,
                session.times.absolute(incident.since), incident.silence?.author ?? "",
                incident.reason,
            ]
        }
        return .done
    }

    static func listSilences(_ session: Session) async throws(Failure) -> ExitCode {
        session.print(
            try await session.api.list(Endpoints.silences()),
            as: { "silence/\($0.id)" },
            under: ["SILENCE", "OF", "UNTIL", "BY", "REASON"],
            orSay: "Nothing is silenced."
        ) { silence in
            [
                silence.id, silence.subject ?? silence.incident ?? "",
                session.times.absolute(silence.until), silence.author, silence.reason,
            ]
        }
        return .done
    }

    static func acknowledge(_ session: Session) async throws(Failure) -> ExitCode {
        let id = session.invocation.argument("INCIDENT") ?? ""
        return try await ask(Endpoints.acknowledge(id, body: quiet(session)), session)
    }

    static func silence(_ session: Session) async throws(Failure) -> ExitCode {
        var body = SilenceRequest()
        body.subject = session.invocation.argument("JOB") ?? ""
        body.quiet = quiet(session)
        return try await ask(Endpoints.addSilence(body: body), session)
    }

    static func endSilence(_ session: Session) async throws(Failure) -> ExitCode {
        let id = session.invocation.argument("NAME") ?? ""
        try await session.delete("silence/\(id)", by: Endpoints.endSilence(id))
        return .done
    }

    private static func quiet(_ session: Session) -> QuietRequest {
        QuietRequest { quiet in
            quiet.length = session.invocation.duration("for")
            quiet.reason = session.invocation.text("reason") ?? ""
        }
    }

    private static func ask(
        _ question: Question<SilenceView>,
        _ session: Session
    ) async throws(Failure) -> ExitCode {
        let silence = try await session.api.change(question).answer
        let title = "silence/\(silence.id)"
        session.report(
            "\(title) lasts until \(session.times.absolute(silence.until))",
            revision: nil,
            object: silence.value,
            as: [title]
        )
        return .done
    }
}
