// What all routes that change the list have in common.

internal import HTTPService
internal import LockLease
internal import MemberAPI
internal import Operations
internal import Vocabulary

extension MasterParts {
    func runs(_ filter: RunFilter) async throws(Problem) -> [RunRecord] {
        try await operations.tenancy.runs(filter)
    }

    /// Every open run among those of `filter`, newest first, however many there are.
    func openRuns(_ filter: RunFilter) async throws(Problem) -> [RunRecord] {
        var page = filter
        page.states = [.open]
        page.limit = 1_000
        var found: [RunRecord] = []
        while true {
            let runs = try await self.runs(page)
            found += runs
            guard runs.count == page.limit, let last = runs.last else { return found }
            page.before = last.id
        }
    }
}

extension Call {
    /// Whether the change is to be made, and as which request.
    func intent() throws(Problem) -> Intent {
        isTrial ? .trial : .change(try requestID())
    }
}

extension Access {
    /// Whoever has `permission`.
    static func to(_ permission: Permission) -> Self {
        permission.isOfCluster ? .clusterRole(permission.role) : .role(permission.role)
    }
}

extension JobRoutes {
    /// Answers a job that an operation has changed.
    func changed(
        _ record: ObjectRecord,
        _ call: Call,
        status: Int = 200
    ) async throws(Problem) -> HTTPResponse {
        let job = try await view(record, for: call.principal)
        return .changed(job, call, status: status, headers: record.tags)
    }
}

extension HTTPResponse {
    /// The answer to a change; to a trial it is the same and says so, with no state to go on from.
    static func changed(
        _ value: Value,
        _ call: Call,
        status: Int = 200,
        headers: [(name: String, value: String)]
    ) -> Self {
        guard call.isTrial else { return .json(value, status: status, headers: headers) }
        var members = value.object ?? [:]
        members["dry_run"] = true
        return .json(.object(members))
    }

    /// What is left of a deleted object.
    static func deleted(_ record: ObjectRecord, _ call: Call) -> Self {
        let revision = record.revision.description
        return .changed(
            ["name": .string(record.key.name), "deleted": true, "rev": .string(revision)],
            call,
            headers: [(name: "Rota-Revision", value: revision)]
        )
    }

    /// The reader has it already.
    static func unchanged(_ record: ObjectRecord) -> Self {
        Self(status: 304, headers: record.tags)
    }
}

extension ObjectRecord {
    /// By what a client names this state later.
    var tags: [(name: String, value: String)] {
        [
            (name: "ETag", value: "\"\(version)\""),
            (name: "Rota-Revision", value: revision.description),
        ]
    }
}
