// Pauses and their ends.

internal import Manifests
internal import HTTPService
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `POST /v1/jobs/{name}:pause` and `:resume`.
struct PauseRoutes: Sendable {
    private static let exampleInstant = "2026-12-01T06:00:00Z"

    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "POST",
                "/v1/jobs/{name}:pause",
                .to(.pauseJob),
                .does("Pauses a job", .job),
                takes: [.trial],
                body: ["reason", "until"],
                pause
            ),
            Route(
                "POST",
                "/v1/jobs/{name}:resume",
                .to(.resumeJob),
                .does("Ends a job's pauses, or one of them", .job),
                takes: [.trial],
                body: ["reason"],
                resume
            ),
        ]
    }

    private func pause(_ call: Call) async throws(Problem) -> HTTPResponse {
        let record = try await master.operations.pause(
            call.capture("name"),
            reason: try reason(call) ?? "",
            until: try end(call),
            expecting: try Conditions(call.request).expectation,
            as: master.caller(call),
            try call.intent()
        )
        let job = try await JobRoutes(master: master).view(record, for: call.principal)
        guard let status = job["status"], status["followers"] != nil,
            let graph = try? await master.operations.graph(
                around: record.key.name,
                as: master.caller(call)
            )
        else { return .changed(job, call, headers: record.tags) }
        let held = status.with(["holds_up": .of(graph.followers(of: record.key.name))])
        return .changed(job.with(["status": held]), call, headers: record.tags)
    }

    private func resume(_ call: Call) async throws(Problem) -> HTTPResponse {
        let record = try await master.operations.resume(
            call.capture("name"),
            from: try reason(call),
            expecting: try Conditions(call.request).expectation,
            as: master.caller(call),
            try call.intent()
        )
        return try await JobRoutes(master: master).changed(record, call)
    }

    private func reason(_ call: Call) throws(Problem) -> String? {
        try call.text("reason", of: try call.document(), example: "\"moving the disk\"")
    }

    private func end(_ call: Call) throws(Problem) -> Instant? {
        let document = try call.document()
        guard let text = try call.text("until", of: document, example: Self.exampleInstant) else {
            return nil
        }
        guard let end = Instant(rfc3339: text) else {
            throw Problem(
                .fieldInvalid,
                "until is \(text); write RFC 3339, as in \(Self.exampleInstant).",
                faults: [.init(pointer: "#/until", detail: "no RFC 3339 instant")]
            )
        }
        try master.operations.demandToCome(end, written: text)
        return end
    }
}
