// The API's error response.

internal import Documents
package import Fields
package import Vocabulary

extension Problem {
    /// The refusal as a document, with any fields of `extra` that ``ProblemView`` does not know.
    package var value: Value { Value.object(extra).with(ProblemView(self).value.object ?? [:]) }
}

/// Why a request was refused.
///
/// - SeeAlso: RFC 9457.
package struct ProblemView: PayloadStruct {
    /// One validation error in the request.
    package struct Fault: PayloadStruct {
        package var pointer = ""
        package var detail = ""
        /// The error code; `nil`, like `values`, once the values of the errors so far exceed 8 KiB.
        package var code: String?
        package var values: [String: Value]?

        package static let table = FieldTable<Self>([
            .always(
                "pointer",
                \.pointer,
                "The error's location in the request body.",
                as: "#/spec/timeout"
            ),
            .always("detail", \.detail, "What is wrong.", as: "this is 5; write a duration"),
            .optional("code", \.code, "The error's reason code.", as: "wrong-value"),
            .optional(
                "values",
                \.values,
                "The values of the error message's placeholders.",
                as: ["value": "5", "advice": "a duration"]
            ),
        ])
    }

    package static let mediaType = "application/problem+json"
    /// The total size limit for the `values` of all errors, whose messages already contain them.
    private static let errorValueBytes = 8 << 10

    package var kind = OpenEnum<Problem.Kind>(text: "")
    package var title = ""
    package var status = 0
    package var detail = ""
    package var code = ""
    package var values: [String: Value] = [:]
    package var hint = ""
    package var errors: [Fault] = []
    package var requestID = ""
    package var retryAfter: Int?
    package var newTenant: String?
    package var tenant: String?
    package var quota: String?
    package var limit: Int?
    package var used: Int?
    package var current: Value?
    package var currentVersion: Int64?
    package var head: Revision?
    package var membersWithoutKey: [NodeName]?
    package var membersUsingKey: [NodeName]?

    package init() {}

    package init(_ problem: Problem) {
        self.init(lenient: .object(problem.extra))
        kind = OpenEnum(problem.kind)
        title = problem.kind.title
        status = problem.kind.status
        detail = problem.detail
        code = problem.reason.code
        values = problem.reason.values
        hint = problem.hint
        var remainingBytes = Self.errorValueBytes
        errors = problem.errors.map { fieldError in
            var view = Fault(pointer: fieldError.pointer, detail: fieldError.detail)
            remainingBytes -= JSON.bytes(.object(fieldError.reason.values)).count
            guard remainingBytes >= 0 else { return view }
            view.code = fieldError.reason.code
            view.values = fieldError.reason.values
            return view
        }
    }

    package static let wireExample: Value? =
        Problem.noSuch("job", "reprot").value

    package static let table = FieldTable<Self>(
        [
            .always("type", \.kind, "The machine-readable problem type."),
            .always("title", \.title, "A human-readable name for the type.", as: "Not found"),
            .always("status", \.status, "The HTTP status of the response.", as: 404),
            .always("detail", \.detail, "What happened.", as: "There is no job reprot."),
            .reasonCode(\.code),
            .reasonValues(\.values),
            .defaulted("hint", \.hint, "A suggested fix or command.", as: "rota job list"),
            .defaulted("errors", \.errors, "The errors in the request body, up to 100."),
            .defaulted(
                "request_id",
                \.requestID,
                "The request id, if a proxy adds one.",
                as: "b71c"
            ),
        ],
        [
            .optional(
                "retry_after",
                \.retryAfter,
                "The number of seconds to wait before retrying."
            ),
            .optional(
                "new_tenant",
                \.newTenant,
                "The tenant that the request would have created, had it not been refused.",
                as: "shop"
            ),
            .optional("tenant", \.tenant, "The affected tenant.", as: "shop"),
            .optional("quota", \.quota, "The quota that is used up.", as: "jobs"),
            .optional("limit", \.limit, "The quota's limit."),
            .optional("used", \.used, "The quota's current usage."),
            .optional(
                "current",
                \.current,
                "On a version conflict (412): the object as it is now."
            ),
            .optional(
                "current_version",
                \.currentVersion,
                "On a version conflict (412): the object's current version."
            ),
            .optional("head", \.head, "For a change feed: the latest revision."),
            .optional(
                "lacking",
                \.membersWithoutKey,
                "For a refused key change: the members that do not have the encryption key yet."
            ),
            .optional(
                "sealing",
                \.membersUsingKey,
                "For a refused key change: the members that still encrypt with the key."
            ),
        ]
    )
}
