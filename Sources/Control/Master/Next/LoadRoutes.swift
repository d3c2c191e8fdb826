// When many jobs start at once.

internal import JobIndex
internal import HTTPService
internal import JobList
internal import MemberAPI
internal import Operations
internal import Platform
internal import Vocabulary

/// `GET /v1/load`.
struct LoadRoutes: Sendable {
    /// After that the answer says that it is not complete.
    private static let patience = Duration.seconds(2)
    private static let minutes = 1...1_440

    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "GET",
                "/v1/load",
                .role(.reader),
                .does(
                    "Counts the coming starts in n parts of some minutes each",
                    [
                        "complete": .flag,
                        "items": .list(["from": .instant, "starts": .integer, "jobs": .list(.text)]
                        ),
                    ],
                    terms: ["minutes": .number(Self.minutes)]
                ),
                takes: ["from", "minutes", "n"],
                load
            )
        ]
    }

    private func load(_ call: Call) async throws(Problem) -> HTTPResponse {
        let now = master.clock.now
        var table = LoadTable(
            from: try call.instant("from") ?? now,
            step: .seconds(60) * (try call.number("minutes", default: 15, in: Self.minutes)),
            count: try call.number("n", default: 96, in: 1...1_000)
        )
        let deadline = SystemClock.monotonic.advanced(by: Self.patience)
        var (order, _, isComplete) = await master.upcoming.order(
            of: call.tenant,
            after: now,
            until: deadline
        )
        while isComplete, let turn = order.next(), turn.due < table.end {
            let key = ObjectKey(tenant: call.tenant, kind: .job, name: turn.name)
            if let record = try? await master.replica.record(key),
                let job = try? Editor.decode(record),
                let schedule = await master.schedule(of: record, job)
            {
                table.add(turn.name, schedule, from: turn.due)
            }
            isComplete = SystemClock.monotonic < deadline
        }
        let items: [Value] = table.parts.map {
            ["from": .of($0.span.lowerBound), "starts": .of($0.starts), "jobs": .of($0.jobs)]
        }
        return .json(["items": .array(items), "complete": .bool(isComplete)])
    }
}
