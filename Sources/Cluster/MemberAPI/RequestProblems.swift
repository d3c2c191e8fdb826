// Request errors that are common to all members and routes.

package import Vocabulary

extension Problems {
    package static let requests = RequestProblems()
}

/// The errors for requests that cannot be parsed or routed.
package final class RequestProblems: Catalogue {
    package let idempotencyKeyInvalid = ProblemType<Int, Int>(
        "idempotency-key-invalid",
        .badRequest,
        "Idempotency-Key is {bytes} bytes long; it must be 1 to {limit} bytes.",
        hint: "Use a unique key for each request, such as a UUID"
    )
    package let bodyNotJSON = ProblemType<String>(
        "body-not-json",
        .badRequest,
        "The body is not JSON: {why}"
    )
    package let bodyNotYAML = ProblemType<String>(
        "body-not-yaml",
        .badRequest,
        "The body is not YAML: {why}"
    )
    package let bodyNotMapping = ProblemType<String>(
        "body-not-mapping",
        .badRequest,
        "The body is {found}, not a mapping."
    )
    package let bodyNotOneMapping = PlainProblemType(
        "body-not-one-mapping",
        .badRequest,
        "The body must be a single mapping.",
        hint: "To send several manifests, use POST /v1/apply and list them under items"
    )
    package let mediaTypeWrong = ProblemType<String>(
        "media-type-wrong",
        .mediaType,
        "The body's Content-Type is {type}, but this endpoint expects JSON.",
        hint: "Content-Type: application/json"
    )
    package let ifMatchInvalid = ProblemType<String>(
        "if-match-invalid",
        .badRequest,
        #"If-Match is {value}; it must be a version, such as "3"."#
    )
    package let ifMatchNotHere = ProblemType<String, String>(
        "if-match-not-here",
        .changed,
        "{method} {route} does not address a single object, so If-Match cannot be used.",
        hint: "POST /v1/apply takes a version in each manifest"
    )
    package let fieldNotHere = ProblemType<String, String>(
        "field-not-here",
        .fieldInvalid,
        "{field} cannot be given here: {why}."
    )
    package let parameterHasNUL = ProblemType<String>(
        "parameter-has-nul",
        .badRequest,
        "{parameter} contains a NUL character; remove it."
    )
    package let parameterRepeated = ProblemType<String>(
        "parameter-repeated",
        .badRequest,
        "{parameter} is given more than once; give it only once."
    )
    package let noDryRun = ProblemType<String, String, String>(
        "no-dry-run",
        .badRequest,
        "{method} {route} does not support dry runs, so nothing was done.",
        hint: "Omit {parameter} to make the change"
    )
    package let noSuchParameter = ProblemType<String, String?, String, String, [String]>(
        "no-such-parameter",
        .badRequest,
        "There is no parameter {parameter} here[[: did you mean {near}?||.]]",
        hint: "{method} {route} takes {known}"
    )
    package let newTenantHeaderInvalid = ProblemType<String>(
        "new-tenant-header-invalid",
        .badRequest,
        "{header} must have the value \"refuse\", or be omitted."
    )
    package let workersAskNodes = PlainProblemType(
        "workers-ask-nodes",
        .notFound,
        "Workers must poll and report to a node, not a master.",
        hint: "Set ROTA_URL to a node: rota node list"
    )
    package let noSuchRoute = ProblemType<String>(
        "no-such-route",
        .notFound,
        "There is nothing at {path}.",
        hint: "GET /v1"
    )
    package let oneTenantOnly = PlainProblemType(
        "one-tenant-only",
        .badRequest,
        "tenant=* means all tenants, but this endpoint requires a single tenant.",
        hint: "Give the tenant's name, or omit tenant"
    )
    package let tenantNameInvalid = ProblemType<String>(
        "tenant-name-invalid",
        .badRequest,
        #""{tenant}" is not a valid tenant name."#,
        hint: "Write a-z, 0-9, and . _ / - after the first letter"
    )
    package let methodNotHere = ProblemType<String, String, [String]>(
        "method-not-here",
        .method,
        "{method} is not allowed for {path}; use {methods}."
    )
    package let starting = PlainProblemType(
        "starting",
        .unavailable,
        "This member is still starting."
    )
    package let masterClockOff = ProblemType<Int, Bool>(
        "master-clock-off",
        .unavailable,
        """
        This master's clock is {offset_ms} ms [[{is_behind}behind||ahead of]] the other members' \
        clocks, so a new job's first run would be scheduled wrongly.
        """,
        hint: "Use another master, or set the clock: timedatectl, chronyc tracking"
    )
    package let certificateRequestInvalid = ProblemType<Int>(
        "certificate-request-invalid",
        .badRequest,
        "A certificate request requires name, public_key, and 1 to {limit} hosts."
    )
}
