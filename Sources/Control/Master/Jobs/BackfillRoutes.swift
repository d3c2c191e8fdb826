// Past instants that are to run after all.

internal import HTTPService
internal import LockLease
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `POST /v1/jobs/{name}:backfill`: triggers for the instants of a stretch of the past.
struct BackfillRoutes: Sendable {
    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "POST",
                "/v1/jobs/{name}:backfill",
                .to(.backfillJob),
                .does("Runs past instants after all", .backfill, statuses: [200, 201]),
                takes: [.trial],
                body: BodyRule(BackfillWish.fields),
                backfill
            )
        ]
    }

    private func backfill(_ call: Call) async throws(Problem) -> HTTPResponse {
        let document = try call.document()
        let wish = try BackfillWish(document, at: master.clock.now)
        // `plan` in the body, or `dry_run` as every change has it.
        let isPlan = try BackfillWish.flag("plan", document) || call.isTrial
        let id = try call.requestID()
        let backfill = try await master.operations.backfill(
            call.capture("name"),
            wish,
            expecting: try Conditions(call.request).expectation,
            as: master.caller(call),
            isPlan ? .trial : .change(id)
        )
        return .json(answer(wish, backfill, isPlan: isPlan), status: isPlan ? 200 : 201)
    }

    private func answer(_ wish: BackfillWish, _ backfill: Backfill, isPlan: Bool) -> Value {
        var counts: [String: Value] = [:]
        for verdict in BackfillVerdict.allCases {
            counts[verdict.word] = .integer(Int64(backfill.items.count { $0.verdict == verdict }))
        }
        return [
            "job": .string(backfill.job.name), "plan": .bool(isPlan),
            "from": .string(wish.from.description),
            "to": .string(wish.to.description),
            "starts": .integer(Int64(backfill.items.count { $0.verdict.isStart })),
            "counts": .object(counts),
            "items": .array(
                backfill.items.map {
                    [
                        "instant": .string($0.instant.description),
                        "outcome": .string($0.verdict.word),
                    ]
                }
            ),
            "next": .of(backfill.next), "paused": Views.pause(backfill.pause),
        ]
    }
}

extension BackfillWish {
    fileprivate static let fields = ["from", "to", "limit", "again", "plan"]

    /// What a backfill's body says, but for `plan`.
    init(_ document: Value, at now: Instant) throws(Problem) {
        let (from, to) = (try Self.instant("from", document), try Self.instant("to", document))
        var limit: Int?
        if let value = document["limit"] {
            guard let number = value.integer else { throw Self.wrongLimit }
            limit = Int(number)
        }
        let isAgain = try Self.flag("again", document)
        self.init(from: from, to: to, limit: limit, isAgain: isAgain)
        try check(at: now)
    }

    private static func instant(_ name: String, _ document: Value) throws(Problem) -> Instant {
        guard let text = document[name]?.string, let instant = Instant(rfc3339: text) else {
            throw fault(name, "\(name) is an instant, as in 2026-12-01T06:00:00Z")
        }
        return instant
    }

    fileprivate static func flag(_ name: String, _ document: Value) throws(Problem) -> Bool {
        switch document[name] {
        case nil: return false
        case .bool(let flag)?: return flag
        case _?: throw fault(name, "\(name) is true or false")
        }
    }
}

extension BackfillVerdict {
    /// As in the API.
    var word: String {
        switch self {
        case .starts: "start"
        case .startsAgain: "start-again"
        case .hasRun: "has-run"
        case .isUnderWay: "under-way"
        case .isToCome: "to-come"
        case .isUnknown: "unknown"
        }
    }
}
