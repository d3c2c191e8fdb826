// Request errors that are common to all members and routes.

package import Vocabulary

extension Problems {
    package static let requests = RequestProblems()
}

/// The refusals of requests that cannot be read or routed.
package final class RequestProblems: Catalogue {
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
        "The body is not one mapping.",
        hint: "POST /v1/apply takes several under items"
    )
    package let mediaTypeWrong = ProblemType<String>(
        "media-type-wrong",
        .mediaType,
        "The body is named as {type}, and this takes JSON.",
        hint: "Content-Type: application/json"
    )
    package let ifMatchInvalid = ProblemType<String>(
        "if-match-invalid",
        .badRequest,
        #"If-Match is {value}; it takes a version, as in "3"."#
    )
    package let ifMatchNotHere = ProblemType<String, String>(
        "if-match-not-here",
        .changed,
        "{method} {route} is not about one object, so that If-Match cannot hold.",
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
        "{parameter} has a NUL in it; remove it."
    )
    package let parameterRepeated = ProblemType<String>(
        "parameter-repeated",
        .badRequest,
        "{parameter} is said more than once; say it once."
    )
    package let noDryRun = ProblemType<String, String, String>(
        "no-dry-run",
        .badRequest,
        "{method} {route} cannot be tried without doing it, so nothing was done.",
        hint: "Leave {parameter} out to do it"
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
        "{header} takes refuse; or leave it out."
    )
    package let workersAskNodes = PlainProblemType(
        "workers-ask-nodes",
        .notFound,
        "Workers poll and report at nodes.",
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
        "tenant=* stands for all tenants, and this is about one.",
        hint: "Write its name, or leave tenant out"
    )
    package let tenantNameInvalid = ProblemType<String>(
        "tenant-name-invalid",
        .badRequest,
        #""{tenant}" cannot be a tenant."#,
        hint: "Write a-z, 0-9, and . _ / - after the first letter"
    )
    package let methodNotHere = ProblemType<String, String, [String]>(
        "method-not-here",
        .method,
        "{method} is not for {path}; it takes {methods}."
    )
    package let starting = PlainProblemType("starting", .unavailable, "Starting.")
    package let masterClockOff = ProblemType<Int, Bool>(
        "master-clock-off",
        .unavailable,
        """
        This master's clock is {offset_ms} ms [[{is_behind}behind||ahead of]] the others', and a \
        new job begins by it: its first start would be wrong.
        """,
        hint: "Ask another master, or set the clock: timedatectl, chronyc tracking"
    )
    package let certificateRequestInvalid = ProblemType<Int>(
        "certificate-request-invalid",
        .badRequest,
        "Send name, public_key, and 1 to {limit} hosts."
    )
}
