// Commands for pools, which apply one limit across several jobs.

internal import API
internal import CommandTable
internal import Fields
internal import Manifests
internal import Vocabulary

extension PoolSpec: CommandCustomizingSpec {
    static func describe(_ noun: inout ObjectNoun) {
        noun.summary = "Limits shared by several jobs"
        noun.example = ("db", ["limit=3"])
        noun.columns = [
            .field(Self.self, \.limit), usageColumn("RUNNING", \.running),
            usageColumn("WAITING", \.waiting),
            .field(Self.self, \.rate),
            ListColumn(.fixed("TIMERS DUE")) { pool in
                PoolView(lenient: pool.value).status?.timersDueSince.map { "since \($0)" }
            },
        ]
        let command = noun.setCommand(
            more: "A bare number sets the limit, and creates the pool if it does not exist.",
            examples: [
                Example("rota pool set db 3", "Allow 3 runs at a time for jobs with pool: db."),
                Example("rota pool set db description='The warehouse'"),
            ]
        )
        noun.ownVerbs = [command.handled(by: set)]
    }

    private static func usageColumn(
        _ heading: String,
        _ count: any KeyPath<PoolStatus, Int> & Sendable
    ) -> ListColumn<ObjectNoun.Object> {
        ListColumn(.fixed(heading)) { pool in
            "\((PoolView(lenient: pool.value).status ?? PoolStatus())[keyPath: count])"
        }
    }

    /// Runs `pool set`, where a bare number sets the limit and creates the pool if necessary.
    private static func set(_ session: Session) async throws(Failure) {
        let noun = ObjectNoun(.pool)
        let arguments = session.invocation.values(noun.edits)
        guard arguments.count == 1, let text = arguments.first, !text.contains("=") else {
            return try await noun.set(session)
        }
        guard let limit = Int(text) else {
            throw .invalid("LIMIT", text, expected: "a number")
        }
        let pool = session.invocation.value(noun.name)
        let writer = session.writer(.pool, pool)
        let patch: Value = [name(of: \.limit): .of(limit)]
        let change =
            if let present = try await session.objectIfAny(.pool, pool) {
                try await writer.patch(present, with: patch)
            } else {
                try await writer.add(patch)
            }
        session.report(noun.title(pool), "has the limit \(limit)", change)
    }
}
