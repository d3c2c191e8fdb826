// Who did what.

internal import Documents
internal import HTTPService
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `GET /v1/audit`; no route changes or removes an entry.
struct AuditRoutes: Sendable {
    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "GET",
                "/v1/audit",
                .to(.readAudit),
                .does(
                    "Lists the audit log, newest first",
                    .page(.auditEntry, ["head": .integer]),
                    media: ["application/x-ndjson"],
                    terms: ["after": .number(0...(1 << 53)).saying("An earlier answer's head.")]
                ),
                takes: [
                    .tenants, "limit", "cursor", "after", "from", "to", .words("by"),
                    .words("action"), .words("subject"),
                ],
                list
            )
        ]
    }

    private func list(_ call: Call) async throws(Problem) -> HTTPResponse {
        var question = AuditQuestion()
        // An admin of the cluster sees everything, unless he names a tenant.
        question.isForAllTenants =
            call.principal.clusterRole == .admin && call.request.parameter("tenant") ?? "*" == "*"
        (question.actors, question.actions, question.subjects) = (
            call.words("by"), call.words("action"), call.words("subject")
        )
        (question.from, question.to) = (try call.instant("from"), try call.instant("to"))
        question.limit = try call.pageLimit(default: 50)
        question.after = Int64(try call.number("after", default: 0, in: 0...Int.max))
        if call.cursor != nil {
            question.before = Int64(try call.number("cursor", default: 0, in: 0...Int.max))
        }
        let found = try await master.operations.audit(question, as: master.caller(call))
        let entries = ListSlice(found.items, next: found.next.map { "\($0)" }) { "\($0.number)" }
        let page = entries.page(of: found.items.map(Self.view))
        guard call.request.header("accept")?.hasPrefix("application/x-ndjson") == true else {
            return .page(page, ["head": .integer(found.head)])
        }
        return HTTPResponse(
            status: 200,
            headers: [("Content-Type", "application/x-ndjson")]
                + (page.next.map { [("Rota-Next", $0)] } ?? []),
            body: .bytes(page.items.flatMap { JSON.bytes($0) + [0x0A] })
        )
    }

    private static func view(_ number: Int64, _ entry: AuditEntry) -> Value {
        [
            "id": .integer(number), "at": .of(entry.at), "by": .string(entry.source.name),
            "address": .string(entry.source.address), "via": .string(entry.source.via),
            "master": .string(entry.source.master), "action": .string(entry.action),
            "subject": .string(entry.subject), "tenant": .string(entry.tenant),
            "diff": .of(entry.diff),
        ]
    }
}
