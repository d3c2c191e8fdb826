// Helpers shared by the routes that change the job list.

internal import API
internal import HTTPService
internal import MemberAPI
internal import Operations
internal import Vocabulary

extension APIRequest {
    var tenant: String { call.tenant }

    /// The precondition in `If-Match` and `If-None-Match`.
    func expectation() throws -> ObjectExpectation {
        try Conditions(call.request).expectation
    }

    /// The precondition of a change that must name the version it is based on.
    func requiredExpectation() throws -> ObjectExpectation {
        let conditions = try Conditions(call.request)
        guard !conditions.isUnconditional else { throw Problems.routes.versionNeeded() }
        return conditions.expectation
    }

    /// Whether this is a dry run or a real change, with the change's request ID.
    func intent() throws -> Intent where Query == DryRunQuery {
        query.isDryRun ? .dryRun : .change(try call.requestID())
    }

    /// Validates a PUT of an object, and calls `write` with its precondition.
    ///
    /// The precondition comes from `If-Match` or `If-None-Match`, or else from the body's `version`
    /// field. A request with none of them is refused.
    func replace<Spec>(
        _ kind: ObjectKind,
        _ write: (ObjectExpectation) async throws -> WrittenObject
    ) async throws -> WrittenObject where Path == String, Body == ObjectRequest<Spec> {
        let version = try Conditions(call.request).isUnconditional ? body.version : nil
        let expectation = try version.map { .versions([Version($0)]) } ?? requiredExpectation()
        try call.checkTenant(body.tenant)
        do {
            return try await write(expectation)
        } catch {
            throw error.problem.naming(headersFor: key(kind))
        }
    }

    /// The key of the object that the path names.
    func key(_ kind: ObjectKind) -> ObjectKey where Path == String {
        ObjectKey(tenant: tenant, kind: kind, name: path)
    }
}

extension Access {
    /// Access for callers who have `permission`.
    static func to(_ permission: Permission) -> Self {
        permission.isClusterWide ? .clusterRole(permission.role) : .role(permission.role)
    }
}

extension Reply {
    /// The response to a change; a dry run writes nothing, so it ignores `status` and `headers`.
    static func changed(
        _ response: Response,
        _ query: DryRunQuery,
        status: Int = 200,
        headers: [(name: String, value: String)]
    ) -> Self {
        query.isDryRun ? .json(response) : .json(response, status: status, headers: headers)
    }

    /// A 304 response, for a client that already has this version.
    static func unchanged(_ record: ObjectRecord) -> Self {
        .other(HTTPResponse(status: 304, headers: record.versionHeaders))
    }
}

extension Reply<DeletedView> {
    static func deleted(_ record: ObjectRecord, _ query: DryRunQuery) -> Self {
        let view = DeletedView(record, isDryRun: query.isDryRun)
        return .changed(view, query, headers: [record.revision.header])
    }
}

extension WrittenObject {
    var status: Int { isNew ? 201 : 200 }
}

extension Revision {
    /// The header with the revision that a client's later reads should wait for.
    var header: (name: String, value: String) { (name: "Rota-Revision", value: description) }
}

extension ObjectRecord {
    /// The `ETag` and revision headers, by which a client can refer to this version later.
    var versionHeaders: [(name: String, value: String)] {
        [(name: "ETag", value: "\"\(version)\""), revision.header]
    }
}
