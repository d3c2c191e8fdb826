// What is wrong now, and asking for quiet about it.

internal import HTTPService
internal import MemberAPI
internal import Messages
internal import Operations
internal import Vocabulary

/// The routes under `/v1/incidents` and `/v1/silences`.
struct IncidentRoutes: Sendable {
    private static let silence = Schema.named(
        "Silence",
        [
            "id": .text, "subject?": .text, "incident?": .text, "until": .instant, "by": .text,
            "reason": .text,
        ]
    )
    private static let incident = Schema.named(
        "Incident",
        [
            "id": .text, "kind": .words(Incident.Kind.allCases.map(\.rawValue)), "subject": .text,
            "since": .instant, "count": .integer, "facts": .map(.text), "told?": .list(.mapping),
            "silence": silence.orNull,
        ]
    )
    private static let terms: [String: Schema] = [
        "for": .duration,
        "subject": .text.saying("A job or node; a last * stands for any rest.", as: "etl/*"),
    ]

    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "GET",
                "/v1/incidents",
                .role(.reader),
                .does("Lists open incidents", .page(Self.incident)),
                takes: ["limit", "cursor"],
                incidents
            ),
            Route(
                "POST",
                "/v1/incidents/{id}:acknowledge",
                .to(.silenceIncidents),
                .does(
                    "Stops its reminders and its escalation for a time",
                    Self.silence,
                    terms: Self.terms
                ),
                body: ["for", "reason"],
                acknowledge
            ),
            Route(
                "GET",
                "/v1/silences",
                .role(.reader),
                .does("Lists silences and acknowledgements", .page(Self.silence)),
                takes: ["limit", "cursor"],
                silences
            ),
            Route(
                "POST",
                "/v1/silences",
                .to(.silenceIncidents),
                .does(
                    "Tells nothing new of some jobs for a time",
                    Self.silence,
                    statuses: [201],
                    terms: Self.terms
                ),
                body: ["subject", "for", "reason"],
                silence
            ),
            Route(
                "DELETE",
                "/v1/silences/{id}",
                .to(.silenceIncidents),
                .does("Ends a silence", Self.silence)
            ) { call async throws(Problem) in
                .json(
                    try await master.operations.endSilence(
                        call.capture("id"),
                        as: master.caller(call)
                    )
                )
            },
        ]
    }

    private func incidents(_ call: Call) async throws(Problem) -> HTTPResponse {
        let (log, now) = (master.operations.messages, master.clock.now)
        let silences = try await log.silences(at: now)
        let open = try await call.slice(
            of: log.incidents(in: call.tenant).filter { $0.closed == nil }
        ) { "\($0.since)\($0.id)" }
        return open.answer(
            open.items.map { incident in
                incident.value.with([
                    "silence": silences.first { $0.covers(incident, at: now) }?.value ?? .null
                ])
            }
        )
    }

    private func silences(_ call: Call) async throws(Problem) -> HTTPResponse {
        let all = try await master.operations.messages.silences(at: master.clock.now).map(\.value)
        let own = try call.slice(of: all.filter { $0.text("tenant") == call.tenant }) {
            $0.text("id")
        }
        return own.answer(own.items)
    }

    private func acknowledge(_ call: Call) async throws(Problem) -> HTTPResponse {
        .json(
            try await master.operations.acknowledge(
                call.capture("id"),
                for: call.duration("for") ?? .seconds(86_400),
                reason: text("reason", call),
                as: master.caller(call)
            )
        )
    }

    private func silence(_ call: Call) async throws(Problem) -> HTTPResponse {
        .json(
            try await master.operations.silence(
                text("subject", call),
                for: call.duration("for") ?? .seconds(3_600),
                reason: text("reason", call),
                as: master.caller(call)
            ),
            status: 201
        )
    }

    private func text(_ name: String, _ call: Call) throws(Problem) -> String {
        try call.text(name, of: call.document(), example: "\"backup\"") ?? ""
    }
}
