// Schedules before there is a job: what a text means and when it would fire.

internal import CronEval
internal import Documents
internal import HTTPService
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Platform
internal import Vocabulary

/// `POST /v1/schedules:preview`: the same code that schedules, asked in advance.
struct ScheduleRoutes: Sendable {
    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "POST",
                "/v1/schedules:preview",
                .role(.reader),
                .does("Explains a schedule", .preview),
                takes: ["language"],
                body: [
                    "schedule", "time_zone", "n", "after", "seed", "jitter", "dst", "calendar",
                ],
                preview
            )
        ]
    }

    private func preview(_ call: Call) async throws(Problem) -> HTTPResponse {
        var document = try call.document()
        if let list = document["schedule"]?.array, !list.isEmpty {
            let texts = list.map { ($0["cron"] ?? $0).string ?? "" }
            document = document.with([
                "schedule": .string(texts.joined(separator: Schedule.separator))
            ])
        }
        guard let text = try call.text("schedule", of: document, example: "\"*/5 * * * *\"") else {
            throw Problem(.fieldInvalid, "Send a schedule, as in {\"schedule\": \"*/5 * * * *\"}.")
        }
        let count = try Self.count(document["n"])
        let zone = try call.text("time_zone", of: document, example: "\"Europe/Berlin\"") ?? "UTC"
        let seed = try call.text("seed", of: document, example: "a job's uid") ?? "preview"
        let after = try after(call, document) ?? master.clock.now
        let rules = try await rules(document, tenant: call.tenant)
        let schedule: Schedule
        do throws(ScheduleError) {
            schedule = try Schedule(
                parsing: text,
                zone: zone,
                in: master.zones,
                seed: seed,
                rules: rules.rules,
                calendar: rules.calendar
            )
        } catch {
            throw Problem(
                .scheduleInvalid,
                error.description,
                hint: "rota help schedules",
                faults: [.init(pointer: "#/schedule", detail: error.description)]
            )
        }
        let language = try call.language()
        let explanation = schedule.explanation(at: after, in: language)
        return .json([
            "words": .string(schedule.words(in: language)), "time_zone": .string(schedule.zoneName),
            "never": .bool(schedule.neverFires),
            "warnings": .array(schedule.warnings.map { .string("\($0)") }),
            "sentence": .string(explanation.sentence),
            "notes": .array(explanation.notes.map { .string($0) }),
            "items": .array(schedule.upcoming(count, after: after).map { .string($0.description) }),
        ])
    }

    /// How many instants are wanted; more than a thousand are never told.
    private static func count(_ value: Value?) throws(Problem) -> Int {
        guard let value, value != .null else { return 10 }
        guard let number = value.integer else {
            let detail = "write a whole number from 1 to 1000"
            throw Problem(
                .fieldInvalid,
                "n is no number.",
                faults: [.init(pointer: "#/n", detail: detail)]
            )
        }
        return Int(max(1, min(1_000, number)))
    }

    private func after(_ call: Call, _ document: Value) throws(Problem) -> Instant? {
        let example = "2026-12-01T06:00:00Z"
        guard let text = try call.text("after", of: document, example: example) else { return nil }
        guard let instant = Instant(rfc3339: text) else {
            throw Problem(
                .badRequest,
                "\(text) is no instant; write RFC 3339, as in \(example).",
                faults: [.init(pointer: "#/after", detail: "no RFC 3339 instant")]
            )
        }
        return instant
    }

    /// Jitter, policy and calendars as a spec says them; the calendars must be there.
    private func rules(
        _ document: Value,
        tenant: String
    ) async throws(Problem) -> (rules: ScheduleRules, calendar: CalendarRule?) {
        let rules: ScheduleRules
        do throws(DocumentFaults) {
            rules = try JobDocument.decodeRules(document)
        } catch {
            throw Problem(error, pointer: "#")
        }
        guard let use = rules.calendar else { return (rules, nil) }
        let found = try await master.editor.calendars(use, tenant: tenant)
        if let missing = use.names.first(where: { found[$0] == nil }) {
            throw Problem(
                .fieldInvalid,
                "There is no calendar \(missing).",
                hint: "rota calendar list",
                faults: [.init(pointer: "#/calendar", detail: "there is no calendar \(missing)")]
            )
        }
        return (rules, use.rule(use.names.compactMap { found[$0] }))
    }
}
